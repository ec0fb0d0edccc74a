package dev.ringo.replica.blob;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.file.FileAccess;
import dev.ringo.replica.blob.BlobHost.Outcome;
import dev.ringo.replica.blob.BlobHost.Pulled;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import dev.ringo.rpc.DataTransport;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.blob.IncomingBlob;
import dev.ringo.storage.blob.SpooledBlob;
import dev.ringo.throttle.ReplicationThrottle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that exchange values, all in one actor system. */
public abstract class NodesWithBlobs {

  static final Duration LIMIT = Duration.ofMinutes(3);
  static final ChunkId CHUNK = ChunkId.of(0, DomainName.of("d"));
  static final long RESERVE = 64 << 20;
  static final int BLOCK = BlobRef.BLOCK_BYTES;

  @TempDir Path root;

  @AutoClose("shutdownTestKit")
  final ActorTestKit testKit = ActorTestKit.create();

  final Map<NodeId, ActorRef<BlobHost.Command>> hosts = new HashMap<>();

  final ReplicationThrottle throttle = new ReplicationThrottle(0, 0);
  final Set<NodeId> demoted = new HashSet<>();
  final Set<NodeId> withoutReplica = ConcurrentHashMap.newKeySet();
  final BlobNodes nodes =
      new BlobNodes() {
        @Override
        public Optional<ActorRef<BlobHost.Command>> hostOn(NodeId node) {
          return Optional.ofNullable(hosts.get(node));
        }

        @Override
        public List<NodeId> nearest(ChunkId chunk) {
          return List.copyOf(hosts.keySet());
        }

        @Override
        public boolean isResponsive(NodeId node) {
          return !demoted.contains(node);
        }
      };

  static NodeId node(int number) {
    return new NodeId(new RingPosition(number, 0));
  }

  BlobFiles start(int number) throws IOException {
    return start(number, new FileAccess());
  }

  BlobFiles start(int number, FileAccess disk) throws IOException {
    BlobFiles files =
        new BlobFiles(Files.createDirectories(root.resolve("node" + number)), disk, RESERVE);
    files.clearIncoming();
    hosts.put(
        node(number),
        testKit.spawn(
            BlobHost.create(
                DataTransport.get(testKit.system()),
                node(number),
                files,
                nodes,
                chunk -> !withoutReplica.contains(node(number)),
                2,
                throttle)));
    return files;
  }

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  static SpooledBlob receive(BlobFiles files, byte[] bytes) throws IOException {
    IncomingBlob incoming = files.receive(new EntryId(7));
    incoming.add(ByteBuffer.wrap(bytes));
    return incoming.finish();
  }

  Outcome pull(int number, BlobRef value, NodeId... from) {
    TestProbe<Pulled> pulled = testKit.createTestProbe();
    hosts
        .get(node(number))
        .tell(new BlobHost.Pull(CHUNK, List.of(), value, List.of(from), false, true, pulled.ref()));
    return pulled.receiveMessage(LIMIT).outcome();
  }

  BlobHost.State check(int number, BlobRef value) {
    TestProbe<BlobHost.Checked> checked = testKit.createTestProbe();
    hosts.get(node(number)).tell(new BlobHost.Check(CHUNK, value, checked.ref()));
    return checked.receiveMessage(LIMIT).state();
  }

  static Path path(BlobFiles files, BlobRef value) {
    return files.fileOf(CHUNK, value.name());
  }
}
