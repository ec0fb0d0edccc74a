package dev.ringo.replica;

import dev.ringo.storage.log.TableLog;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;

/**
 * A random history of a table's log and its copies, which are fed, compacted, cut and restarted.
 * The state of each copy is compared with the result of all entries.
 */
final class TableHistory {

  private static final int KEYS = 6;
  private static final int MEMBERS = 3;
  private static final Batch NOTHING = new Batch(Epoch.NONE, 1, 1, Batch.Kind.DATA, new byte[0]);

  /** An entry of the log. {@code key} is null if the entry has no data. */
  private record Item(Epoch epoch, String key, String value, byte[] frame) {}

  /** A copy of the log, which is a member or is still being filled. */
  private static final class Copy {
    private EpochRuns runs = EpochRuns.EMPTY;
    private TableLog log = new TableLog(8);
    private boolean isMember = true;

    /** The committed index when the copy was created. */
    private long begun;

    private long heldByAll;

    /** The indexes of the copy's lists of copies, from its first claim and from its log. */
    private final TreeSet<Long> lists = new TreeSet<>();
  }

  private final Random random;
  private final boolean keepsTombstones;
  private final List<Item> log = new ArrayList<>();
  private final List<Copy> copies = new ArrayList<>();
  private final List<TableWatcher> watchers = new ArrayList<>();
  private Epoch epoch = new Epoch(1, 1);
  private long committed;
  private int compactions;
  private int compactedFeeds;

  /**
   * Creates a history.
   *
   * @param keepsTombstones whether tombstones stay while a copy may need them, as is right
   */
  TableHistory(long seed, boolean keepsTombstones) {
    this.random = new Random(seed);
    this.keepsTombstones = keepsTombstones;
    for (int i = 0; i < MEMBERS; i++) {
      copies.add(new Copy());
    }
    barrier();
  }

  int compactions() {
    return compactions;
  }

  int compactedFeeds() {
    return compactedFeeds;
  }

  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      step();
      commit();
      copies.forEach(this::check);
      watch();
    }
  }

  /** Lets watchers ask random copies, which may not know the latest committed index. */
  private void watch() {
    if (random.nextInt(20) == 0) {
      Optional<String> key =
          random.nextBoolean() ? Optional.of("k" + random.nextInt(KEYS)) : Optional.empty();
      watchers.add(new TableWatcher(key, 1 + random.nextInt(100)));
    }
    for (TableWatcher watcher : watchers) {
      Copy copy = copies.get(random.nextInt(copies.size()));
      if (copy.log.isComplete() && random.nextInt(watcher.pause()) == 0) {
        long known = Math.min(committed, copy.log.last()) - random.nextInt(3);
        int most = random.nextInt(4) == 0 ? 1 + random.nextInt(3) : Integer.MAX_VALUE;
        long end = watcher.ask(copy.log, copy.runs, known, 1 + random.nextInt(400), most);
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
    Copy copy = copies.get(random.nextInt(copies.size()));
    if (what < 30) {
      append();
    } else if (what < 75) {
      feed(copy);
    } else if (what < 88) {
      compact(copy);
    } else if (what < 92) {
      takeOver();
    } else if (what < 96) {
      copy.log = copy.log.content().log();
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

  /** Feeds a copy, from the owner or from another copy that has more. */
  private void feed(Copy copy) {
    long from = copy.log.last() + 1;
    if (from > log.size()) {
      return;
    }
    int bytes = 1 + random.nextInt(400);
    List<Copy> sources =
        copies.stream()
            .filter(other -> other != copy && other.log.last() >= Math.max(from, copy.begun))
            .toList();
    List<Batch> batches =
        sources.isEmpty() || random.nextInt(3) == 0
            ? List.of(from > copy.begun ? fromOwner(from) : NOTHING)
            : fromCopy(sources.get(random.nextInt(sources.size())), from, copy.begun, bytes);
    for (Batch batch : batches) {
      if (!batch.epoch().equals(Epoch.NONE)) {
        take(copy, batch);
      }
    }
  }

  private void take(Copy copy, Batch batch) {
    compactedFeeds += batch.kind() == Batch.Kind.COMPACTED ? 1 : 0;
    copy.log = copy.log.plus(batch, Math.min(committed, copy.log.last()));
    copy.runs = copy.runs.plus(batch.epoch(), batch.count());
    if (batch.kind().listsCopies()) {
      copy.lists.add(batch.first());
    }
    assertThat(copy.log.last()).isEqualTo(copy.runs.last());
  }

  private static List<Batch> fromCopy(Copy source, long from, long liveUpTo, int bytes) {
    List<Batch> batches = source.log.read(source.runs, from, source.log.last(), liveUpTo, bytes);
    assertThat(batches.get(0).first()).isEqualTo(from);
    return batches;
  }

  /** Returns entries as an owner sends them: recent ones of one epoch, and only to a near copy. */
  private Batch fromOwner(long from) {
    Item first = log.get((int) from - 1);
    boolean isThere = copies.stream().noneMatch(other -> other.log.compactedTo() >= from);
    if (!isThere) {
      return NOTHING;
    }
    if (first.key() == null) {
      return new Batch(first.epoch(), from, 1, Batch.Kind.BARRIER, first.frame());
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int count = 0;
    int most = 1 + random.nextInt(4);
    for (int i = (int) from - 1; i < log.size() && count < most; i++) {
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
        copies.stream()
            .filter(copy -> copy.isMember)
            .mapToLong(c -> c.log.last())
            .sorted()
            .toArray();
    committed = Math.max(committed, lasts[lasts.length - (lasts.length / 2 + 1)]);
    copies.stream()
        .filter(copy -> copy.log.last() >= committed)
        .forEach(copy -> copy.isMember = true);
    while (copies.stream().filter(copy -> copy.isMember).count() > MEMBERS) {
      Copy slowest =
          copies.stream()
              .filter(copy -> copy.isMember)
              .min((a, b) -> Long.compare(a.log.last(), b.log.last()))
              .orElseThrow();
      copies.remove(slowest);
    }
  }

  /** Compacts a copy, up to the index that all copies had when it last heard of them. */
  private void compact(Copy copy) {
    long all = copies.stream().mapToLong(other -> other.log.last()).min().orElseThrow();
    if (random.nextBoolean()) {
      copy.heldByAll = Math.max(copy.heldByAll, Math.min(all, committed));
    }
    long known = Math.min(committed, copy.log.last()) - random.nextInt(3);
    long before = copy.log.compactedTo();
    copy.log = copy.log.compacted(known, keepsTombstones ? copy.heldByAll : Long.MAX_VALUE);
    compactions += copy.log.compactedTo() > before ? 1 : 0;
  }

  /** Begins an epoch with an owner that lacks some uncommitted entries. The copies drop these. */
  private void takeOver() {
    long left = committed + random.nextInt((int) (log.size() - committed) + 1);
    while (log.size() > left) {
      log.remove(log.size() - 1);
    }
    for (Copy copy : copies) {
      copy.log = copy.log.upTo(Math.min(left, copy.log.last()));
      copy.runs = copy.runs.upTo(copy.log.last());
      copy.lists.tailSet(copy.log.last(), false).removeIf(list -> list > left);
    }
    epoch = epoch.next(1);
    barrier();
  }

  /** Replaces a lost member by an empty copy, which has to be filled. */
  private void replace() {
    if (copies.stream().filter(copy -> !copy.isMember).count() < 2) {
      Copy fresh = new Copy();
      fresh.isMember = false;
      fresh.begun = committed;
      fresh.lists.add(newestListAt(committed));
      copies.add(fresh);
    }
  }

  private long newestListAt(long index) {
    for (long at = index; at > 0; at--) {
      if (log.get((int) at - 1).key() == null) {
        return at;
      }
    }
    return 0;
  }

  /** Checks that a member votes by the last list of copies in its log. */
  private void checkList(Copy copy) {
    if (copy.isMember && copy.log.last() > 0) {
      assertThat(copy.lists.last()).isEqualTo(newestListAt(copy.log.last()));
    }
  }

  private void check(Copy copy) {
    checkList(copy);
    if (!copy.log.isComplete()) {
      return;
    }
    long floor = copy.log.settled();
    long at = floor + random.nextInt((int) (copy.log.last() - floor) + 1);
    compare(copy, at);
    compare(copy, copy.log.last());
    Map<String, Item> newest = stateAt(copy.log.last());
    List<Item> live = newest.values().stream().filter(item -> item.value() != null).toList();
    assertThat(copy.log.entries()).isEqualTo(live.size());
    assertThat(copy.log.entryBytes())
        .isEqualTo(live.stream().mapToLong(item -> item.frame().length).sum());
  }

  private Map<String, Item> stateAt(long index) {
    Map<String, Item> state = new HashMap<>();
    log.subList(0, (int) index).stream()
        .filter(item -> item.key() != null)
        .forEach(item -> state.put(item.key(), item));
    return state;
  }

  private void compare(Copy copy, long at) {
    Map<String, Item> state = stateAt(at);
    for (int i = 0; i < KEYS; i++) {
      String key = "k" + i;
      Item expected = state.get(key);
      String value = expected == null ? null : expected.value();
      String found =
          copy.log
              .get(key.getBytes(UTF_8), at)
              .filter(entry -> !entry.isTombstone())
              .map(entry -> new String(entry.frame().value(), UTF_8))
              .orElse(null);
      assertThat(found).as("%s at %s of %s", key, at, copy.log.last()).isEqualTo(value);
    }
  }
}
