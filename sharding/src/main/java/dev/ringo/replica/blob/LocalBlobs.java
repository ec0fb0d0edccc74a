package dev.ringo.replica.blob;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import com.typesafe.config.Config;
import dev.ringo.format.BlobRef;
import dev.ringo.format.coding.Slot;
import dev.ringo.format.file.FileAccess;
import dev.ringo.job.JobQueue;
import dev.ringo.job.Jobs;
import dev.ringo.job.Step;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.DataTransport;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.blob.OrphanBlobCleaner;
import dev.ringo.throttle.ReplicationThrottle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The blobs of a node that stores its replicas on disk.
 *
 * @param files the files with the blobs
 * @param host the actor that serves blobs to other nodes, and pulls blobs from them
 * @param throttle limits the pulls that are not part of a put
 */
public record LocalBlobs(
    BlobFiles files, ActorRef<BlobHost.Command> host, ReplicationThrottle throttle) {

  /** Each fetch from another node takes about 1 MiB of memory. */
  private static final int MAX_CONCURRENT_FETCHES = 8;

  /**
   * See {@link BlobFiles#holds}: the blob itself, or the fragment that the replica has to store.
   */
  public boolean holds(ChunkId chunk, BlobRef blob) {
    return files.holds(chunk, files.layoutOf(chunk, blob));
  }

  /** Returns the bytes that the replica stores of a blob, which is what the throttle counts. */
  public long storedBytes(ChunkId chunk, BlobRef blob) {
    return files.layoutOf(chunk, blob).length();
  }

  /**
   * Starts to serve and pull blobs in the journal's directory, which is open already.
   *
   * @param hasReplica see {@link BlobHost#create}
   * @param slots returns the slot of the node's replica; empty if that stores whole blobs
   */
  public static LocalBlobs start(
      ActorSystem<?> system,
      DataTransport transport,
      BlobNodes nodes,
      NodeId self,
      OrphanBlobCleaner.Names names,
      Predicate<ChunkId> hasReplica,
      Predicate<ChunkId> isDamaged,
      Function<ChunkId, Optional<Slot>> slots,
      ReplicationThrottle throttle,
      Jobs jobs) {
    Config ringo = system.settings().config().getConfig("ringo");
    BlobFiles files =
        new BlobFiles(
            Path.of(ringo.getString("journal.directory")),
            new FileAccess(),
            ringo.getBytes("store.min-free-space"),
            slots);
    try {
      files.syncRoot();
      files.clearIncoming();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ActorRef<BlobHost.Command> host =
        system.systemActorOf(
            BlobHost.create(
                transport, self, files, nodes, hasReplica, MAX_CONCURRENT_FETCHES, throttle),
            BlobHost.NAME,
            Props.empty());
    startCleanup(files, new OrphanBlobCleaner(names), isDamaged, jobs);
    return new LocalBlobs(files, host, throttle);
  }

  /** The items are directories. That of the received blobs also queues those of the chunks. */
  private static void startCleanup(
      BlobFiles files, OrphanBlobCleaner cleaner, Predicate<ChunkId> isDamaged, Jobs jobs) {
    JobQueue<Path> queue = new JobQueue<>();
    queue.add(files.incoming());
    jobs.start(
        "orphan-cleanup",
        queue,
        directory -> {
          if (directory.equals(files.incoming())) {
            cleaner.findDue(files, Instant.now()).forEach(queue::add);
            return Step.after(OrphanBlobCleaner.INTERVAL);
          }
          // Damage may hide entries. It is reported already, and may rightly last, as under a lock.
          if (ChunkId.ofDirectory(directory.getFileName().toString()).filter(isDamaged).isEmpty()) {
            cleaner.clean(files, directory, Instant.now());
          }
          return Step.DONE;
        });
  }
}
