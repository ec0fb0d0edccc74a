package dev.ringo.maintenance.repair;

import dev.ringo.format.BlobRef;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Placeholder;
import dev.ringo.job.Job;
import dev.ringo.job.JobQueue;
import dev.ringo.job.Step;
import dev.ringo.maintenance.compaction.DeadValues;
import dev.ringo.maintenance.compaction.ReplicaRewrite;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkState;
import dev.ringo.ring.ChunkId;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The job {@code unfound}, for damaged values that no reachable replica can repair. It names the
 * live ones for the operator. It <b>removes</b> those that were erased, deleted or overwritten, by
 * the rules of compaction.
 */
final class DeadDamageRemover implements Job<ChunkId> {
  private static final int MAX_NAMED = 1_000;

  /** Keeps a reply within one message. */
  private static final int MAX_NAMED_BYTES = 64_000;

  /** No event tells that a value was overwritten, so it is judged again this often. */
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(2);

  /** Judging all damaged replicas again takes at most one part in this many of the time. */
  private static final int IDLE_FACTOR = 10;

  private final RepairContext context;
  private final DeadValues deadValues;
  private final Map<ChunkId, List<DamagedValue>> live = new ConcurrentSkipListMap<>();

  DeadDamageRemover(RepairContext context, DeadValues deadValues) {
    this.context = context;
    this.deadValues = deadValues;
  }

  void start() {
    context.start("unfound", new JobQueue<>(), this::hasDamage, this);
  }

  private boolean hasDamage(ChunkId chunk) {
    return context.findings().hasBlobs(chunk)
        || live.containsKey(chunk)
        || context.replicaOf(chunk).filter(it -> it.stored().isDamaged()).isPresent();
  }

  /** Returns the first of the live values that cannot be repaired. Thread-safe. */
  List<DamagedValue> liveValues() {
    AtomicInteger bytes = new AtomicInteger();
    return live.values().stream()
        .flatMap(List::stream)
        .takeWhile(
            it -> bytes.addAndGet(it.key().length + it.domain().bytes().length) < MAX_NAMED_BYTES)
        .toList();
  }

  @Override
  public Step step(ChunkId chunk) throws IOException {
    long start = System.nanoTime();
    Optional<PublishedReplica> replica = context.replicaOf(chunk);
    BitSet indexes = context.findings().blobsOf(chunk);
    replica.ifPresent(it -> indexes.or(it.stored().damage().unfound()));
    if (replica.isEmpty() || indexes.isEmpty()) {
      live.remove(chunk);
      return Step.DONE;
    }
    UnfoundEntries entries =
        UnfoundEntries.judge(
            replica.get(),
            indexes,
            context.local().erased(),
            index -> isRemovedElsewhere(replica.get(), index),
            deadValues);
    replica.get().stored().damage().markDead(entries.dead());
    int others =
        live.values().stream().mapToInt(List::size).sum()
            - live.getOrDefault(chunk, List.of()).size();
    live.put(chunk, entries.live(MAX_NAMED - others));
    Duration share =
        Duration.ofNanos(System.nanoTime() - start).multipliedBy((long) IDLE_FACTOR * live.size());
    if (!entries.erased().isEmpty() || !entries.dead().isEmpty()) {
      if (!replica.get().isClosed()) {
        return context.awaitSeal(chunk);
      }
      remove(entries);
    }
    return Step.after(Collections.max(List.of(MIN_INTERVAL, share)));
  }

  /**
   * Whether another replica of a coded chunk has an entry's placeholder. That replica's compaction
   * has deleted a fragment, so the others cannot keep the entry.
   */
  private boolean isRemovedElsewhere(PublishedReplica replica, int index) {
    ChunkId chunk = replica.info().id();
    if (context.catalog().states().find(chunk).flatMap(ChunkState::coding).isEmpty()
        || replica.stored().damage().has(index)) {
      return false;
    }
    try {
      byte[] own = replica.stored().entryAt(index).toByteArray();
      return context.peersOf(replica).stream()
          .flatMap(it -> ReplicaComparison.fetch(context.rpc(), it, chunk, index, index).stream())
          .flatMap(List::stream)
          .anyMatch(it -> Placeholder.replaces(it.bytes(), own));
    } catch (DamagedEntryException e) {
      return false;
    }
  }

  private void remove(UnfoundEntries entries) throws IOException {
    PublishedReplica replica = entries.replica();

    BitSet removed = (BitSet) entries.erased().clone();
    if (!entries.dead().isEmpty() && deadValues.mayRemove(replica.info())) {
      removed.or(entries.dead());
    }
    IrreparableDamage damage = new IrreparableDamage(context.view(), context.rpc(), replica);
    // A placeholder needs the entry's hash, which a hole lacks. So replace a hole only once it is
    // irreparable.
    if (removed.stream()
        .anyMatch(it -> !replica.stored().damage().has(it) || damage.isIrreparable(it))) {
      context.rewrite(replica, new Removal(entries, removed, damage));
    }
  }

  /** Turns some entries into placeholders. */
  private final class Removal implements ReplicaRewrite.Repairs {
    private final UnfoundEntries entries;
    private final BitSet removed;
    private final IrreparableDamage damage;

    Removal(UnfoundEntries entries, BitSet removed, IrreparableDamage damage) {
      this.entries = entries;
      this.removed = removed;
      this.damage = damage;
    }

    @Override
    public Optional<Batch> replacementOf(long index) {
      return removed.get((int) index)
          ? context.fetch(entries.replica(), index).or(() -> damage.replacementOf(index))
          : Optional.empty();
    }

    @Override
    public boolean isLost(long index, BlobRef blob) {
      return removed.get((int) index);
    }

    /** A hold or a lock may have been set meanwhile. */
    @Override
    public boolean mayProceed() {
      PublishedReplica replica = entries.replica();
      return !removed.intersects(entries.dead())
          || (deadValues.mayRemove(replica.info())
              && deadValues.among(replica, entries.dead()).equals(entries.dead()));
    }
  }
}
