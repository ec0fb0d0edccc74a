package dev.ringo.replica;

import dev.ringo.format.file.FileAccess;
import dev.ringo.storage.blob.IncomingValue;
import dev.ringo.storage.blob.SpooledValue;
import dev.ringo.storage.blob.UnusedValueCleaner;
import dev.ringo.storage.blob.ValueFiles;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.ExternalValue;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import dev.ringo.replica.ValueHost.Outcome;
import dev.ringo.replica.ValueHost.Pulled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that exchange values, all in one actor system. */
abstract class NodesWithValues {

  static final Duration LIMIT = Duration.ofMinutes(3);
  static final ChunkId CHUNK = ChunkId.of(0, DomainName.of("d"));
  static final int BLOCK = ExternalValue.BLOCK_BYTES;

  @TempDir Path root;

  @AutoClose("shutdownTestKit")
  final ActorTestKit testKit = ActorTestKit.create();

  final Map<NodeId, ActorRef<ValueHost.Command>> hosts = new HashMap<>();

  final ValueNodes nodes =
      new ValueNodes() {
        @Override
        public Optional<ActorRef<ValueHost.Command>> hostOn(NodeId node) {
          return Optional.ofNullable(hosts.get(node));
        }

        @Override
        public List<NodeId> nearest(ChunkId chunk) {
          return List.copyOf(hosts.keySet());
        }
      };

  static NodeId node(int number) {
    return new NodeId(new RingPosition(number, 0));
  }

  ValueFiles start(int number) throws IOException {
    return start(number, new FileAccess());
  }

  ValueFiles start(int number, FileAccess disk) throws IOException {
    return start(number, disk, new UnusedValueCleaner(directory -> Set.of()));
  }

  ValueFiles start(int number, FileAccess disk, UnusedValueCleaner leftovers) throws IOException {
    ValueFiles files = new ValueFiles(root.resolve("node" + number), disk);
    files.clearIncoming();
    hosts.put(
        node(number),
        testKit.spawn(
            ValueHost.create(node(number), files, nodes, 2, leftovers), ValueHost.props()));
    return files;
  }

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  static SpooledValue receive(ValueFiles files, byte[] bytes) throws IOException {
    IncomingValue incoming = files.receive(new EntryId(7));
    incoming.add(ByteBuffer.wrap(bytes));
    return incoming.finish();
  }

  Outcome pull(int number, ExternalValue value, NodeId... from) {
    TestProbe<Pulled> pulled = testKit.createTestProbe();
    hosts
        .get(node(number))
        .tell(new ValueHost.Pull(CHUNK, List.of(), value, List.of(from), false, pulled.ref()));
    return pulled.receiveMessage(LIMIT).outcome();
  }

  ValueHost.State check(int number, ExternalValue value) {
    TestProbe<ValueHost.Checked> checked = testKit.createTestProbe();
    hosts.get(node(number)).tell(new ValueHost.Check(CHUNK, value, checked.ref()));
    return checked.receiveMessage(LIMIT).state();
  }

  static Path path(ValueFiles files, ExternalValue value) {
    return files.fileOf(CHUNK, value.name());
  }
}
