package dev.ringo.testkit.simulation;

import dev.ringo.format.EntryId;
import dev.ringo.format.EntryScan;
import dev.ringo.format.ExternalValue;
import dev.ringo.format.Frame;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.replication.Appender;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.HandIn;
import dev.ringo.replication.KnownEntries;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.PutStatus;
import dev.ringo.replication.ReplicaId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * The puts and reads of a serving owner. Requests that it cannot handle now get no answer, and
 * clients retry them.
 */
final class SimulatedService implements Appender.Chunk, HandIn.Effects {

  static final int MAX_UNCOMMITTED_BYTES = 1_500;
  private static final int MAX_WAITING = 100;
  private static final int ANSWER_MILLIS = 100;
  private static final KnownEntries.Limits LIMITS = new KnownEntries.Limits(100_000, 100, 600);

  private record WaitingPut(Map<EntryId, Long> indexes, long last, Consumer<PutStatus> reply) {}

  private record WaitingRead(long round, BiConsumer<Long, List<EntryId>> reply) {}

  private final World world;
  private final Chunk chunk;
  private final SimulatedOwner owner;
  private final Ownership ownership;
  private final KnownEntries known = new KnownEntries(LIMITS, 0);
  private final Appender appender;
  private final long oldEntries;
  private long rebuilt;
  private final List<WaitingPut> puts = new ArrayList<>();
  private final List<WaitingRead> reads = new ArrayList<>();
  private final HandIn handIn;

  SimulatedService(World world, Chunk chunk, SimulatedOwner owner) {
    this.world = world;
    this.chunk = chunk;
    this.owner = owner;
    this.ownership = owner.ownership();
    this.appender = new Appender(ownership, true, LIMITS.keySeconds(), this);
    this.handIn = new HandIn(chunk.info, ownership, appender, 0, ANSWER_MILLIS, this);
    this.oldEntries = ownership.committed();
    this.rebuilt = world.rules.knownEntriesOutliveOwner() ? 0 : oldEntries;
  }

  void tick() {
    if (rebuilt < oldEntries) {
      fetch(rebuilt + 1, oldEntries, SimulatedChild.BATCH_BYTES * 4, this::rebuild);
    }
  }

  private void rebuild(List<Batch> batches) {
    if (batches.isEmpty() || batches.get(0).first() != rebuilt + 1) {
      return;
    }
    eachEntry(batches, (entry, index) -> known.add(entry.frame().id(), entry.contentHash(), index));
    rebuilt = batches.get(batches.size() - 1).last();
    tick();
  }

  private static void eachEntry(List<Batch> batches, ObjLongConsumer<EntryScan> action) {
    for (Batch batch : batches) {
      long index = batch.first();
      for (EntryScan scan = new EntryScan(batch.bytes(), 0); scan.next(); index++) {
        if (batch.kind() == Batch.Kind.DATA) {
          action.accept(scan, index);
        }
      }
    }
  }

  /** Returns the ids of the clients' entries. */
  static List<EntryId> idsIn(List<Batch> batches) {
    List<EntryId> ids = new ArrayList<>();
    eachEntry(batches, (entry, index) -> ids.add(entry.frame().id()));
    return ids;
  }

  /** Whether no request waits for an answer. */
  boolean isIdle() {
    return isReady() && puts.isEmpty() && reads.isEmpty();
  }

  private boolean isReady() {
    return rebuilt >= oldEntries && owner.isServing();
  }

  /**
   * Puts entries, given as whole frames.
   *
   * @param reply receives the result when the entries are stored or the chunk is closed
   */
  void put(byte[] entries, boolean areHandedIn, Consumer<PutStatus> reply) {
    if (!isReady() || puts.size() >= MAX_WAITING) {
      return;
    }
    long before = ownership.log().last();
    Appender.Outcome outcome = appender.put(entries, areHandedIn ? Origin.COPY : Origin.WRITER);
    Set<PutStatus> statuses = Set.copyOf(Arrays.asList(outcome.statuses()));
    if (statuses.contains(PutStatus.SEALED) && ownership.isClosed()) {
      reply.accept(PutStatus.SEALED);
    }
    if (!statuses.equals(Set.of(PutStatus.STORED))) {
      return;
    }
    if (ownership.log().last() - before < outcome.ids().length) {
      world.figures.count(Figure.REPEATED_PUTS);
    }
    Map<EntryId, Long> indexes = new LinkedHashMap<>();
    for (EntryScan scan = new EntryScan(entries, 0); scan.next(); ) {
      EntryId id = scan.frame().id();
      indexes.put(id, known.indexOf(id, scan.contentHash()));
    }
    puts.add(new WaitingPut(indexes, outcome.reached(), reply));
    committed(ownership.committed());
  }

  @Override
  public KnownEntries known() {
    return known;
  }

  @Override
  public PutStatus room(int bytes) {
    return ownership.uncommittedBytes() + bytes <= MAX_UNCOMMITTED_BYTES && ownership.hasRoom()
        ? PutStatus.STORED
        : PutStatus.BUSY;
  }

  @Override
  public void appended(long bytes) {
    Violation.unless(
        ownership.uncommittedBytes() <= MAX_UNCOMMITTED_BYTES, "what is uncommitted is bounded");
    int sealAfter = world.scenario.sealAfter();
    if (sealAfter > 0 && ownership.log().last() >= sealAfter) {
      ownership.seal();
    }
  }

  /** Returns milliseconds. The appender takes them for seconds, but only in idempotency keys. */
  @Override
  public long now() {
    return world.timeline.now();
  }

  /** Whether a copy that a node reports may be dropped. */
  boolean mayDrop(ReplicaId copy, Epoch promised, EpochRuns log, LogPosition forced) {
    return handIn.mayDrop(copy, promised, log, forced);
  }

  @Override
  public boolean canTell(ReplicaId returned) {
    return isReady();
  }

  /** Returns false, as {@link KnownEntries} has all entries here. */
  @Override
  public boolean isStored(Frame entry) {
    return false;
  }

  @Override
  public boolean fetch(long request, ReplicaId copy, long from, long to) {
    world.figures.count(Figure.PAGES_HANDED_IN);
    owner.read(
        copy, from, to, SimulatedChild.BATCH_BYTES, batches -> handIn.fetched(request, batches));
    return true;
  }

  /** Puts entries into another chunk. Chunks that are not in the world accept all entries. */
  @Override
  public void put(long request, long number, byte[] entries) {
    Consumer<PutStatus> reply =
        status -> owner.input(() -> handIn.answered(request, new PutStatus[] {status}));
    if (number >= world.chunks.size()) {
      reply.accept(PutStatus.STORED);
    } else if (!world.chunks.get((int) number).owners.isEmpty()) {
      SimulatedOwner next = world.pick(world.chunks.get((int) number).owners);
      next.put(owner.node().index(), () -> "what " + chunk + " lacks", entries, true, reply);
    }
  }

  @Override
  public void bring(long request, long number, ReplicaId from, List<ExternalValue> values) {
    throw new IllegalStateException("the simulation has no blobs");
  }

  void committed(long committed) {
    if (owner.isServing() && ownership.isSealCommitted()) {
      ownership.next();
    }
    for (Iterator<WaitingPut> waiting = puts.iterator(); waiting.hasNext(); ) {
      WaitingPut put = waiting.next();
      if (put.last() <= committed) {
        waiting.remove();
        put.indexes().forEach(this::acknowledge);
        put.reply().accept(PutStatus.STORED);
      }
    }
  }

  private void acknowledge(EntryId id, long index) {
    chunk.ledger.acknowledged(id, index);
    world.figures.count(Figure.ENTRIES_ACKNOWLEDGED);
    world.trace.note(() -> owner + " acknowledges " + id + " at " + index);
  }

  /** Reads the chunk. {@code reply} gets the last index that the read covers, and the entries. */
  void read(BiConsumer<Long, List<EntryId>> reply) {
    if (!isReady() || reads.size() >= MAX_WAITING) {
      return;
    }
    if (world.rules.readsAreConfirmed()) {
      reads.add(new WaitingRead(ownership.read(), reply));
    } else {
      answer(reply);
    }
  }

  void confirmed(long round) {
    List<WaitingRead> due = reads.stream().filter(read -> read.round() <= round).toList();
    reads.removeAll(due);
    due.forEach(read -> answer(read.reply()));
  }

  private void answer(BiConsumer<Long, List<EntryId>> reply) {
    long upTo = ownership.committed();
    fetch(
        1,
        upTo,
        Integer.MAX_VALUE,
        batches -> {
          if (!batches.isEmpty() && batches.get(batches.size() - 1).last() == upTo) {
            reply.accept(upTo, idsIn(batches));
          }
        });
  }

  /** Reads committed entries from a copy that has them. */
  private void fetch(long from, long to, int bytes, Consumer<List<Batch>> then) {
    List<ReplicaId> holders = ownership.holding(to);
    if (holders.isEmpty()) {
      return;
    }
    owner.read(world.pick(holders), from, to, bytes, then);
  }
}
