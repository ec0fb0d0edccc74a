package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryScan;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replica.blob.BlobHost;
import dev.ringo.replica.blob.LocalBlobs;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.replication.ReplicaLog.Event;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.throttle.ReplicationThrottle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The blobs that a replica is missing. An append waits until the node has pulled the blobs of its
 * entries. Only a committed entry whose blob is damaged in all reachable in-sync replicas is
 * accepted without it. Not thread-safe.
 */
public final class MissingBlobs {

  private static final Logger LOG = LoggerFactory.getLogger(MissingBlobs.class);

  /** Time after which an unfinished pull is requested again, as the request may be lost. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

  private static final Duration MIN_BACKOFF = RETRY_INTERVAL;
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

  private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(2);

  private final ChunkId chunk;
  private final NodeRpc rpc;
  private final Optional<LocalBlobs> blobs;
  private final ActorRef<BlobHost.Pulled> onPulled;

  /** The names of the blobs being pulled, with the times of the requests. */
  private final Map<String, Long> pulling = new HashMap<>();

  /** The missing blobs of committed entries, by name. */
  private final Map<String, BlobRef> committed = new HashMap<>();

  /**
   * The blobs whose entries are accepted without them. The scrubber keeps trying to repair them.
   */
  private final Set<String> unfound = new HashSet<>();

  /** Whether entries without their blobs were accepted since {@link #onAppended}. */
  private boolean hasAcceptedUnfound;

  /** The missing blobs that the throttle has admitted. */
  private final Set<String> admitted = new HashSet<>();

  /** The backoff after the disk was full; null if it has space. */
  private Duration backoff;

  private long fullSince;

  /** The newest append that is waiting for blobs; null if there is none. */
  private Replica.Append waiting;

  /**
   * @param blobs empty on a node without a disk, which accepts no entries with blobs
   */
  MissingBlobs(
      ChunkId chunk, Optional<LocalBlobs> blobs, NodeRpc rpc, ActorRef<BlobHost.Pulled> onPulled) {
    this.rpc = rpc;
    this.chunk = chunk;
    this.blobs = blobs;
    this.onPulled = onPulled;
  }

  /**
   * Whether an append is missing blobs. Requests them; {@link #pulled} returns the append later.
   */
  boolean areMissingFor(Replica.Append append, Event event, Supplier<Optional<ChunkState>> state) {
    List<BlobRef> missing = missingIn(event, append.append().committed());
    if (missing.isEmpty()) {
      hasAcceptedUnfound |= !committed.isEmpty();
      waiting = null;
      return false;
    }
    if (blobs.isEmpty() && waiting == null) {
      LOG.error(
          "{} has large values, which require a disk, and this node has none: its replica"
              + " will lag",
          chunk);
    }
    waiting = append;
    if (isDiskFull()) {
      return true;
    }
    long now = System.nanoTime();
    Optional<ChunkState> current = state.get();
    List<NodeId> nodes = current.map(ChunkState::nodes).orElse(List.of());
    boolean isCatchUp = append.append().end().index() <= append.append().committed();
    boolean isExempt = current.filter(MissingBlobs::isShortOfReplicas).isPresent();
    admitted.retainAll(missing.stream().map(BlobRef::name).toList());
    for (BlobRef value : missing) {
      Long since = pulling.get(value.name());
      if (blobs.isPresent()
          && (since == null || now - since > RETRY_INTERVAL.toNanos())
          && (!isCatchUp || isAdmitted(value, isExempt, now))) {
        pulling.put(value.name(), now);
        blobs
            .get()
            .host()
            .tell(
                new BlobHost.Pull(
                    chunk, List.of(), value, nodes, false, isCatchUp && !isExempt, onPulled));
      }
    }
    return true;
  }

  /** Has a scrub look for unfound blobs, now that it can read their entries. */
  void onAppended() {
    if (hasAcceptedUnfound) {
      hasAcceptedUnfound = false;
      blobs.orElseThrow().files().onRepairFailed(chunk);
    }
  }

  /** Whether so few replicas are in sync that writes may be waiting for this one. */
  private static boolean isShortOfReplicas(ChunkState state) {
    return state.coding().isEmpty()
        && state.inSync().size()
            <= Math.max(state.info().replicationFactor(), state.replicas().size()) / 2;
  }

  /**
   * Counts a blob once, however often its pull fails. A throttled one is pulled when the owner
   * resends the append.
   */
  private boolean isAdmitted(BlobRef value, boolean isExempt, long now) {
    ReplicationThrottle throttle = blobs.orElseThrow().throttle();
    if (admitted.contains(value.name())) {
      return true;
    } else if (isExempt) {
      throttle.record(value.length(), now);
    } else if (throttle.tryReserve(value.length(), now).isEmpty()) {
      throttle.steps().increment();
      return false;
    }
    admitted.add(value.name());
    return true;
  }

  /** Whether pulls are backing off because the disk was recently full. */
  boolean isDiskFull() {
    return backoff != null && System.nanoTime() - fullSince < backoff.toNanos();
  }

  private List<BlobRef> missingIn(Event event, long commitIndex) {
    committed.clear();
    List<BlobRef> missing = new ArrayList<>();
    if (event instanceof Appended appended) {
      for (Batch batch : appended.batches()) {
        EntryScan scan = new EntryScan(batch.bytes(), 0);
        for (long index = batch.first();
            missing.size() < BlobHost.PULLS_PER_REPLICA && scan.next();
            index++) {
          Optional<BlobRef> blob = scan.blobRef().filter(value -> !isLocal(value));
          if (blob.isPresent() && index <= commitIndex) {
            committed.put(blob.get().name(), blob.get());
            blob = blob.filter(value -> !unfound.contains(value.name()));
          }
          blob.ifPresent(missing::add);
        }
      }
    }
    return missing;
  }

  private boolean isLocal(BlobRef value) {
    return blobs.isPresent() && blobs.get().holds(chunk, value);
  }

  private static Duration nextBackoff(Duration backoff) {
    Duration doubled = backoff.multipliedBy(2);
    return doubled.compareTo(MAX_BACKOFF) < 0 ? doubled : MAX_BACKOFF;
  }

  /** Records the end of a pull. Returns the waiting append if it has all its blobs now. */
  Optional<Replica.Append> pulled(BlobHost.Pulled pulled, Supplier<Optional<ChunkState>> state) {
    pulling.remove(pulled.name());
    if (pulled.outcome() == BlobHost.Outcome.UNFOUND) {
      unfound.add(pulled.name());
    } else if (pulled.outcome() == BlobHost.Outcome.NOT_FOUND
        && committed.containsKey(pulled.name())) {
      state.get().ifPresent(it -> checkInSync(it, pulled));
    }
    if (pulled.outcome() == BlobHost.Outcome.NO_SPACE && !isDiskFull()) {
      fullSince = System.nanoTime();
      backoff = backoff == null ? MIN_BACKOFF : nextBackoff(backoff);
    } else if (pulled.outcome() == BlobHost.Outcome.COMPLETE) {
      backoff = null;
    }
    if (pulled.outcome() != BlobHost.Outcome.COMPLETE) {
      // The owner resends the append, and this requests the value again.
      waiting = null;
    }
    if (!pulling.isEmpty() || waiting == null) {
      return Optional.empty();
    }
    Optional<Replica.Append> ready = Optional.of(waiting);
    waiting = null;
    return ready;
  }

  /** A failed pull proves nothing: its source may be restarting, or may have compacted the blob. */
  private void checkInSync(ChunkState state, BlobHost.Pulled failed) {
    BlobRef blob = committed.get(failed.name());
    state.inSync().stream()
        .map(ReplicaId::node)
        .filter(node -> !node.equals(failed.node()) && rpc.actorOn(node, BlobHost.NAME).isPresent())
        .map(
            node ->
                rpc.<BlobHost.Command, BlobHost.Checked>ask(
                        node,
                        BlobHost.NAME,
                        replyTo -> new BlobHost.Check(chunk, blob, replyTo),
                        CHECK_TIMEOUT)
                    .thenApply(
                        reply ->
                            reply.filter(it -> it.state() == BlobHost.State.DAMAGED).isPresent()))
        .reduce((one, other) -> one.thenCombine(other, Boolean::logicalAnd))
        .ifPresent(
            all ->
                all.thenAccept(
                    isUnfound -> {
                      if (isUnfound) {
                        onPulled.tell(
                            new BlobHost.Pulled(
                                failed.node(), chunk, failed.name(), BlobHost.Outcome.UNFOUND));
                      }
                    }));
  }
}
