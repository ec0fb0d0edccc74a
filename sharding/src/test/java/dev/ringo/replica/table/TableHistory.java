package dev.ringo.replica.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.storage.log.TableLog;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * A random history of a table's log and its replicas, which are replicated to, compacted, truncated
 * and restarted. The state of each replica is compared with the result of all entries.
 */
final class TableHistory {

  private static final int KEYS = 6;
  private static final int MEMBERS = 3;
  private static final Batch NOTHING = new Batch(Epoch.NONE, 1, 1, Batch.Kind.DATA, new byte[0]);

  /** An entry of the log. {@code key} is null if the entry has no data. */
  private record Item(Epoch epoch, String key, String value, byte[] frame) {}

  /** A replica of the log, which is a member or is still catching up. */
  private static final class Replica {
    private EpochRuns runs = EpochRuns.EMPTY;
    private TableLog log = new TableLog(8);
    private boolean isMember = true;

    /** The commit index when the replica was created. */
    private long begun;

    private long heldByAll;
  }

  private final Random random;
  private final boolean keepsTombstones;
  private final List<Item> log = new ArrayList<>();
  private final List<Replica> replicas = new ArrayList<>();
  private final List<TableWatcher> watchers = new ArrayList<>();
  private Epoch epoch = new Epoch(1, 1);
  private long committed;
  private int compactions;
  private int compactedCatchUps;

  /**
   * Creates a history.
   *
   * @param keepsTombstones whether tombstones stay while a replica may need them, as is right
   */
  TableHistory(long seed, boolean keepsTombstones) {
    this.random = new Random(seed);
    this.keepsTombstones = keepsTombstones;
    for (int i = 0; i < MEMBERS; i++) {
      replicas.add(new Replica());
    }
    barrier();
  }

  int compactions() {
    return compactions;
  }

  int compactedCatchUps() {
    return compactedCatchUps;
  }

  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      step();
      commit();
      replicas.forEach(this::check);
      watch();
    }
  }

  /** Lets watchers ask random replicas, which may not know the latest commit index. */
  private void watch() {
    if (random.nextInt(20) == 0) {
      Optional<String> key =
          random.nextBoolean() ? Optional.of("k" + random.nextInt(KEYS)) : Optional.empty();
      watchers.add(new TableWatcher(key, 1 + random.nextInt(100)));
    }
    for (TableWatcher watcher : watchers) {
      Replica replica = replicas.get(random.nextInt(replicas.size()));
      if (replica.log.isComplete() && random.nextInt(watcher.pause()) == 0) {
        long known = Math.min(committed, replica.log.last()) - random.nextInt(3);
        int max = random.nextInt(4) == 0 ? 1 + random.nextInt(3) : Integer.MAX_VALUE;
        long end = watcher.ask(replica.log, replica.runs, known, 1 + random.nextInt(400), max);
        if (end > 0) {
          Map<String, String> values = new HashMap<>();
          stateAt(end).forEach((key, item) -> values.put(key, item.value()));
          watcher.check(end, values);
        }
      }
    }
  }

  /** Returns the watchers with their statistics. */
  List<TableWatcher> watchers() {
    return watchers;
  }

  private void step() {
    int what = random.nextInt(100);
    Replica replica = replicas.get(random.nextInt(replicas.size()));
    if (what < 30) {
      append();
    } else if (what < 75) {
      replicate(replica);
    } else if (what < 88) {
      compact(replica);
    } else if (what < 92) {
      takeOver();
    } else if (what < 96) {
      replica.log = replica.log.content().log();
    } else {
      replace();
    }
  }

  private void append() {
    if (random.nextInt(8) == 0) {
      barrier();
    }
    for (int i = random.nextInt(5); i >= 0; i--) {
      // Some keys change rarely, so that a missed change is not soon replaced by another one.
      String key = "k" + random.nextInt(1 + random.nextInt(KEYS));
      boolean isDelete = random.nextInt(3) == 0;
      String value = isDelete ? null : "v" + log.size();
      int flags = isDelete ? Frame.SKIP | Frame.TOMBSTONE : 0;
      byte[] bytes = isDelete ? new byte[0] : value.getBytes(UTF_8);
      EntryId id = EntryId.at(log.size());
      log.add(new Item(epoch, key, value, Frame.encode(id, flags, key.getBytes(UTF_8), bytes)));
    }
  }

  private void barrier() {
    byte[] frame =
        Frame.encode(new EntryId(0), Frame.SKIP | Frame.BARRIER, new byte[0], new byte[8]);
    log.add(new Item(epoch, null, null, frame));
  }

  /** Sends entries to a replica, from the owner or from another replica that has more. */
  private void replicate(Replica replica) {
    long from = replica.log.last() + 1;
    if (from > log.size()) {
      return;
    }
    int bytes = 1 + random.nextInt(400);
    List<Replica> sources =
        replicas.stream()
            .filter(other -> other != replica && other.log.last() >= Math.max(from, replica.begun))
            .toList();
    List<Batch> batches =
        sources.isEmpty() || random.nextInt(3) == 0
            ? List.of(from > replica.begun ? fromOwner(from) : NOTHING)
            : fromReplica(sources.get(random.nextInt(sources.size())), from, replica.begun, bytes);
    for (Batch batch : batches) {
      if (!batch.epoch().equals(Epoch.NONE)) {
        take(replica, batch);
      }
    }
  }

  private void take(Replica replica, Batch batch) {
    compactedCatchUps += batch.kind() == Batch.Kind.COMPACTED ? 1 : 0;
    replica.log = replica.log.plus(batch, Math.min(committed, replica.log.last()));
    replica.runs = replica.runs.plus(batch.epoch(), batch.count());
    assertThat(replica.log.last()).isEqualTo(replica.runs.last());
  }

  private static List<Batch> fromReplica(Replica source, long from, long liveUpTo, int bytes) {
    List<Batch> batches = source.log.read(source.runs, from, source.log.last(), liveUpTo, bytes);
    assertThat(batches.get(0).first()).isEqualTo(from);
    return batches;
  }

  /**
   * Returns entries as an owner sends them: recent ones of one epoch, and only to a near replica.
   */
  private Batch fromOwner(long from) {
    Item first = log.get((int) from - 1);
    boolean isThere = replicas.stream().noneMatch(other -> other.log.compactedTo() >= from);
    if (!isThere) {
      return NOTHING;
    }
    if (first.key() == null) {
      return new Batch(first.epoch(), from, 1, Batch.Kind.BARRIER, first.frame());
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int count = 0;
    int max = 1 + random.nextInt(4);
    for (int i = (int) from - 1; i < log.size() && count < max; i++) {
      Item item = log.get(i);
      if (item.key() == null || !item.epoch().equals(first.epoch())) {
        break;
      }
      bytes.writeBytes(item.frame());
      count++;
    }
    return new Batch(first.epoch(), from, count, Batch.Kind.DATA, bytes.toByteArray());
  }

  private void commit() {
    long[] lasts =
        replicas.stream()
            .filter(replica -> replica.isMember)
            .mapToLong(c -> c.log.last())
            .sorted()
            .toArray();
    committed = Math.max(committed, lasts[lasts.length - (lasts.length / 2 + 1)]);
    replicas.stream()
        .filter(replica -> replica.log.last() >= committed)
        .forEach(replica -> replica.isMember = true);
    while (replicas.stream().filter(replica -> replica.isMember).count() > MEMBERS) {
      Replica slowest =
          replicas.stream()
              .filter(replica -> replica.isMember)
              .min((a, b) -> Long.compare(a.log.last(), b.log.last()))
              .orElseThrow();
      replicas.remove(slowest);
    }
  }

  /** Compacts a replica, up to the index that all replicas had when it last heard of them. */
  private void compact(Replica replica) {
    long all = replicas.stream().mapToLong(other -> other.log.last()).min().orElseThrow();
    if (random.nextBoolean()) {
      replica.heldByAll = Math.max(replica.heldByAll, Math.min(all, committed));
    }
    long known = Math.min(committed, replica.log.last()) - random.nextInt(3);
    long before = replica.log.compactedTo();
    replica.log =
        replica.log.compacted(known, keepsTombstones ? replica.heldByAll : Long.MAX_VALUE);
    compactions += replica.log.compactedTo() > before ? 1 : 0;
  }

  /**
   * Begins an epoch with an owner that is missing some uncommitted entries. The replicas drop
   * these.
   */
  private void takeOver() {
    long left = committed + random.nextInt((int) (log.size() - committed) + 1);
    while (log.size() > left) {
      log.remove(log.size() - 1);
    }
    for (Replica replica : replicas) {
      replica.log = replica.log.upTo(Math.min(left, replica.log.last()));
      replica.runs = replica.runs.upTo(replica.log.last());
    }
    epoch = epoch.next(1);
    barrier();
  }

  /** Replaces a lost member by an empty replica, which has to catch up. */
  private void replace() {
    if (replicas.stream().filter(replica -> !replica.isMember).count() < 2) {
      Replica fresh = new Replica();
      fresh.isMember = false;
      fresh.begun = committed;
      replicas.add(fresh);
    }
  }

  private void check(Replica replica) {
    if (!replica.log.isComplete()) {
      return;
    }
    long floor = replica.log.settled();
    long at = floor + random.nextInt((int) (replica.log.last() - floor) + 1);
    compare(replica, at);
    compare(replica, replica.log.last());
    Map<String, Item> newest = stateAt(replica.log.last());
    List<Item> live = newest.values().stream().filter(item -> item.value() != null).toList();
    assertThat(replica.log.entries()).isEqualTo(live.size());
    assertThat(replica.log.entryBytes())
        .isEqualTo(live.stream().mapToLong(item -> item.frame().length).sum());
  }

  private Map<String, Item> stateAt(long index) {
    Map<String, Item> state = new HashMap<>();
    log.subList(0, (int) index).stream()
        .filter(item -> item.key() != null)
        .forEach(item -> state.put(item.key(), item));
    return state;
  }

  private void compare(Replica replica, long at) {
    Map<String, Item> state = stateAt(at);
    for (int i = 0; i < KEYS; i++) {
      String key = "k" + i;
      Item expected = state.get(key);
      String value = expected == null ? null : expected.value();
      String found =
          replica
              .log
              .get(key.getBytes(UTF_8), at)
              .filter(entry -> !entry.isTombstone())
              .map(entry -> new String(entry.frame().value(), UTF_8))
              .orElse(null);
      assertThat(found).as("%s at %s of %s", key, at, replica.log.last()).isEqualTo(value);
    }
  }
}
