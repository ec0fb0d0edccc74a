package dev.ringo.replica.host;

import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryScan;
import dev.ringo.job.Job;
import dev.ringo.job.JobQueue;
import dev.ringo.job.Step;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replica.NodeResources;
import dev.ringo.replica.blob.BlobHost;
import dev.ringo.replica.blob.LocalBlobs;
import dev.ringo.replica.host.ReplicaHost.DropReplica.Remaining;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.store.HostMetadata;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.table.TableFileCheck;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Coding;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.storage.blob.BlobFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Verifies, before a replica is dropped, that each of its entries and blobs is intact in a
 * remaining replica. Reading a damaged one makes its node repair it, if necessary from this
 * replica, so a later check passes. Thread-safe.
 */
final class DropCheck implements Job<ChunkId> {

  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration BLOB_TIMEOUT = Duration.ofMinutes(5);

  /** Further requests are ignored. Owners repeat them when the node reports its replicas. */
  private static final int MAX_PENDING = 1024;

  private record Request(Remaining remaining, BooleanSupplier isAllowed, Runnable onIntact) {}

  private final MetadataLog log;
  private final NodeRpc rpc;
  private final boolean isOnDisk;
  private final HostMetadata metadata;
  private final Optional<LocalBlobs> blobs;
  private final Map<ChunkId, PublishedReplica> published;

  /** The latest requests, until their checks pass or their replicas are no longer to be dropped. */
  private final Map<ChunkId, Request> requests = new ConcurrentHashMap<>();

  /** The chunks whose latest requests have not been checked yet. */
  private final Set<ChunkId> fresh = ConcurrentHashMap.newKeySet();

  private final JobQueue<ChunkId> queue = new JobQueue<>();

  private DropCheck(NodeResources node) {
    this.log = node.log();
    this.rpc = node.rpc();
    this.published = node.published();
    this.metadata = node.metadata();
    this.blobs = node.blobs();
    this.isOnDisk = node.store().onDisk();
  }

  static DropCheck start(NodeResources node) {
    DropCheck check = new DropCheck(node);
    node.jobs().start("drop-check", check.queue, check);
    return check;
  }

  /** Whether a drop needs a check. */
  boolean isNeeded(PublishedReplica replica) {
    return isOnDisk && replica.entries().entries() > 0;
  }

  /**
   * In a full replica set, the replacement has verified every entry when it copied it, so only
   * known holes need a closer look. A replica that is dropped for a lower count has no replacement.
   */
  private boolean isReplacedWithoutHoles(PublishedReplica replica, Remaining remaining) {
    int needed =
        codingOf(replica)
            .map(Coding::slots)
            .orElseGet(() -> metadata.highestReplicaCount(replica.info()));
    return remaining.holders().size() >= needed
        && remaining.holders().stream().allMatch(it -> hasNoHoles(replica.info().id(), it));
  }

  private Optional<Coding> codingOf(PublishedReplica replica) {
    return metadata.find(replica.info().id()).flatMap(ChunkState::coding);
  }

  private boolean hasNoHoles(ChunkId chunk, ReplicaId holder) {
    return rpc.<ReplicaHost.Command, ReplicaHost.FindReplicaReply>await(
            holder.node(),
            ReplicaHost.NAME,
            replyTo -> new ReplicaHost.FindReplica(chunk, replyTo),
            FETCH_TIMEOUT)
        .flatMap(ReplicaHost.FindReplicaReply::found)
        .filter(it -> it.replica().equals(holder) && !it.hasHoles())
        .isPresent();
  }

  /** There is nothing to lose if an entry is damaged here too. Fails at an unreadable sector. */
  private static boolean isDamagedHere(PublishedReplica replica, long index) {
    replica.stored().check(index, index);
    replica.stored().checkReadable(index);
    return replica.stored().damage().has(index);
  }

  /** Queues a check. Calls {@code onIntact}, on any thread, if its first attempt passes. */
  void request(ChunkId chunk, Remaining remaining, BooleanSupplier isAllowed, Runnable onIntact) {
    if (fresh.size() < MAX_PENDING || fresh.contains(chunk)) {
      requests.put(chunk, new Request(remaining, isAllowed, onIntact));
      fresh.add(chunk);
      queue.add(chunk);
    }
  }

  /**
   * A retry only finds out whether the replica is still needed. It drops nothing, because its list
   * of remaining replicas may be outdated. The owner repeats its request.
   */
  @Override
  public Step step(ChunkId chunk) {
    boolean isFresh = fresh.remove(chunk);
    Request request = requests.get(chunk);
    PublishedReplica replica = published.get(chunk);
    if (request != null && replica != null && request.isAllowed().getAsBoolean()) {
      if (!isReplacedWithoutHoles(replica, request.remaining())
          && !isIntactElsewhere(replica, request.remaining())) {
        return Step.blocked("the other replicas cannot provide all of its values");
      }
      // A check may outlast the owner that asked first, and its epoch.
      Request latest = requests.get(chunk);
      if (isFresh && latest.remaining().equals(request.remaining())) {
        request = latest;
        latest.onIntact().run();
      }
    }
    requests.remove(chunk, request);
    return Step.DONE;
  }

  private boolean isIntactElsewhere(PublishedReplica replica, Remaining remaining) {
    ChunkId chunk = replica.info().id();
    if (replica.info().isTable()) {
      // A table's replicas serve from memory, so a fetch would not read their files.
      return remaining.holders().stream()
          .anyMatch(holder -> TableFileCheck.isIntactOn(rpc, holder.node(), chunk));
    } else if (codingOf(replica).isPresent()
        && !log.sync(FETCH_TIMEOUT).toCompletableFuture().join()) {
      // An outdated state would count whole blobs that were deleted.
      return false;
    }
    long last = remaining.log().commonWith(replica.log());
    for (long next = 1; next <= last; ) {
      queue.onProgress();
      List<Batch> batches = fetch(chunk, remaining.holders(), next, last);
      if (batches.isEmpty() && !isDamagedHere(replica, next++)) {
        return false;
      }
      for (Batch batch : batches) {
        for (EntryScan scan = new EntryScan(batch.bytes(), 0); scan.next(); ) {
          if (scan.blobRef().filter(blob -> mayBeOnlyHere(replica, remaining, blob)).isPresent()) {
            return false;
          }
        }
        next = batch.last() + 1;
      }
    }
    return true;
  }

  /** Returns verified entries from an index on; none if no holder provides the first. */
  private List<Batch> fetch(ChunkId chunk, Collection<ReplicaId> holders, long from, long upTo) {
    for (ReplicaId holder : holders) {
      Optional<ReplicaReader.Fetched> reply =
          rpc.await(
              holder.node(),
              ReplicaReader.NAME,
              replyTo -> new ReplicaReader.Fetch(holder, chunk, from, upTo, replyTo),
              FETCH_TIMEOUT);
      if (reply.isPresent() && !reply.get().intact().isEmpty()) {
        return reply.get().batches();
      }
    }
    return List.of();
  }

  private boolean mayBeOnlyHere(PublishedReplica replica, Remaining remaining, BlobRef blob) {
    ChunkId chunk = replica.info().id();
    Predicate<ReplicaId> isSound = holder -> stateOf(blob, chunk, holder).isSound();
    Optional<Coding> coding = codingOf(replica);
    BlobFiles files = blobs.orElseThrow().files();
    if (coding.isPresent()) {
      return files.hasAnyBytes(chunk, blob.name())
          && !coding.get().isSafeIn(remaining.holders(), isSound);
    } else if (!files.slotsOf(chunk, blob.name()).isEmpty()) {
      // The metadata has lost the coding. The check makes the others decode whole blobs.
      return !remaining.holders().stream().allMatch(isSound);
    }
    return remaining.holders().stream().noneMatch(isSound)
        && IntStream.range(0, blob.blockCount())
            .anyMatch(
                block ->
                    hasBlock(chunk, blob, block)
                        && remaining.holders().stream()
                            .noneMatch(it -> hasBlock(it, chunk, blob, block)));
  }

  /** A block that the disk cannot read now may be intact. */
  private boolean hasBlock(ChunkId chunk, BlobRef blob, int block) {
    try {
      return blob.matchesBlock(
          block,
          blobs
              .orElseThrow()
              .files()
              .readBlock(chunk, List.of(), blob.name(), blob.startOf(block), blob.lengthOf(block))
              .bytes());
    } catch (IOException e) {
      return true;
    }
  }

  private boolean hasBlock(ReplicaId holder, ChunkId chunk, BlobRef blob, int block) {
    return rpc.<BlobHost.Command, BlobHost.BlockRead>await(
            holder.node(),
            BlobHost.NAME,
            replyTo ->
                new BlobHost.ReadBlock(
                    chunk,
                    List.of(),
                    blob.name(),
                    blob.startOf(block),
                    blob.lengthOf(block),
                    block,
                    true,
                    replyTo,
                    Optional.empty()),
            FETCH_TIMEOUT)
        .filter(it -> it.slot().isEmpty() && blob.matchesBlock(block, it.bytes()))
        .isPresent();
  }

  private BlobHost.State stateOf(BlobRef blob, ChunkId chunk, ReplicaId holder) {
    return rpc.<BlobHost.Command, BlobHost.Checked>await(
            holder.node(),
            BlobHost.NAME,
            replyTo -> new BlobHost.Check(chunk, blob, replyTo, true),
            BLOB_TIMEOUT)
        .map(BlobHost.Checked::state)
        .orElse(BlobHost.State.UNCHECKED);
  }
}
