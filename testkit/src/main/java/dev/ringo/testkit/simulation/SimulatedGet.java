package dev.ringo.testkit.simulation;

import dev.ringo.lookup.ChunkHits;
import dev.ringo.lookup.ChunkRange;
import dev.ringo.lookup.ChunkSet;
import dev.ringo.lookup.Coverage;
import dev.ringo.lookup.CoverageCache;
import dev.ringo.lookup.IncompleteChunks;
import dev.ringo.lookup.LookupRound;
import dev.ringo.lookup.NodeHits;
import dev.ringo.lookup.ValueMerge;
import dev.ringo.lookup.ValuePage;
import dev.ringo.lookup.ValueSearch;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.simulation.LookupWorld.LogEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * One get in a {@link LookupWorld}, through all its pages. It carries the messages and timers of
 * the classes in {@code dev.ringo.lookup}, and checks their answer against the acknowledged
 * entries. A get that cannot read a chunk fails, and has no answer.
 */
final class SimulatedGet {

  private static final int OVERDUE_MILLIS = 30;
  private static final int MAX_WAIT_MILLIS = 300;
  private static final int MAX_PAGES = 2_000;
  private static final Comparator<LogEntry> LOG_ORDER =
      Comparator.comparingLong(LogEntry::chunk).thenComparingLong(LogEntry::index);

  private final LookupWorld world;
  private final CoverageCache cache;
  private final int key;
  private final Mode mode;
  private final int replyBytes;
  private final List<LogEntry> acknowledgedBefore;
  private final List<LogEntry> removedBefore;
  private final List<LogEntry> values = new ArrayList<>();

  /** The unread entries of the incomplete chunks that this get has met. */
  private final List<LogEntry> withheld = new ArrayList<>();

  private int pages;
  private int directReads;
  private boolean isAnswered;

  SimulatedGet(LookupWorld world, CoverageCache cache, int key, Mode mode) {
    this.world = world;
    this.cache = cache;
    this.key = key;
    this.mode = mode;
    this.replyBytes = world.pick(List.of(4, 30, 1_000));
    this.acknowledgedBefore = world.entriesOf(key).toList();
    this.removedBefore = acknowledgedBefore.stream().filter(this::isRemoved).toList();
  }

  boolean isAnswered() {
    return isAnswered;
  }

  int directReads() {
    return directReads;
  }

  /** Starts the get in a client that knows of {@code end} chunks, which may be too few. */
  void start(long end) {
    if (mode != Mode.NEWEST) {
      readFrom(0, end, this::onPage);
      return;
    }
    afterDelay(
        () -> {
          long open = world.chunks.size() - 1L;
          ValuePage<LogEntry> page = readThroughOwner(open, 1, Long.MAX_VALUE);
          search(ChunkRange.sealed(0, open - 1), older -> onPage(page.followedBy(older)));
        });
  }

  private void afterDelay(Runnable read) {
    world.timeline.schedule(world.random.nextInt(1, 30), () -> this + " reads a chunk", read);
  }

  /** Reads the sealed chunks and the open one concurrently, and those that the latter reveals. */
  private void readFrom(long from, long end, Consumer<ValuePage<LogEntry>> done) {
    Map<Integer, ValuePage<LogEntry>> halves = new HashMap<>();
    BiConsumer<Integer, ValuePage<LogEntry>> join =
        (half, page) -> {
          halves.put(half, page);
          if (halves.size() == 2) {
            done.accept(halves.get(0).followedBy(halves.get(1)));
          }
        };
    search(ChunkRange.sealed(from, end - 2), page -> join.accept(0, page));
    afterDelay(
        () -> {
          ValuePage<LogEntry> open = readThroughOwner(end - 1, 1, Long.MAX_VALUE);
          if (world.chunks.size() == end) {
            join.accept(1, open);
          } else {
            readFrom(end, world.chunks.size(), later -> join.accept(1, open.followedBy(later)));
          }
        });
  }

  private ValuePage<LogEntry> readThroughOwner(long chunk, long from, long upTo) {
    List<LogEntry> log = ownersLog(chunk).stream().limit(upTo).toList();
    return ValuePage.ofOpenChunk(
        read(chunk, log, from), from, log.size(), world.incomplete.containsKey(chunk));
  }

  private List<LogEntry> ownersLog(long chunk) {
    List<LogEntry> log = world.chunks.get((int) chunk);
    int readable = world.incomplete.getOrDefault(chunk, log.size());
    withheld.addAll(log.subList(readable, log.size()));
    return log.subList(0, readable);
  }

  /** Reads one replica, whose replies hold two values. */
  private ChunkHits<LogEntry> read(long chunk, List<LogEntry> log, long from) {
    List<LogEntry> found =
        log.stream()
            .filter(one -> one.key() == key && one.index() >= from && !isRemoved(one))
            .toList();
    if (mode == Mode.NEWEST) {
      return ChunkHits.complete(chunk, found.subList(Math.max(0, found.size() - 1), found.size()));
    }
    return found.size() <= 2
        ? ChunkHits.complete(chunk, found)
        : new ChunkHits<>(chunk, found.subList(0, 2), found.get(2).index(), 0);
  }

  private void search(ChunkRange range, Consumer<ValuePage<LogEntry>> done) {
    if (range.last() < range.first()) {
      done.accept(ValuePage.unread(List.of(), IncompleteChunks.NONE));
    } else {
      new Search(new ValueSearch(mode, range, Math.max(replyBytes, range.entryBytes())), done)
          .advance();
    }
  }

  private void onPage(ValuePage<LogEntry> page) {
    Violation.unless(++pages < MAX_PAGES, "each page of a get makes progress", this);
    page.values().stream().limit(mode == Mode.ALL ? Long.MAX_VALUE : 1).forEach(values::add);
    if (page.remaining().isEmpty() || (mode != Mode.ALL && !values.isEmpty())) {
      check(world.rule.mayBeIncomplete(page, mode));
      return;
    }
    ChunkRange range = page.remaining().get(0);
    Consumer<ValuePage<LogEntry>> done = next -> onPage(page.continuedWith(next));
    if (range.isSealed()) {
      search(range, done);
    } else {
      afterDelay(() -> done.accept(readThroughOwner(range.first(), range.from(), range.upTo())));
    }
  }

  private boolean isRemoved(LogEntry entry) {
    return world.erased.contains(entry) || world.expired.contains(entry.chunk());
  }

  private void check(boolean mayBeIncomplete) {
    isAnswered = true;
    world.trace.log(() -> this + " returns " + values);
    Violation.unless(
        values.equals(values.stream().distinct().sorted(LOG_ORDER).toList()),
        "values are returned once and in order",
        this,
        values);
    Violation.unless(
        Collections.disjoint(values, removedBefore),
        "erased and expired values stay removed",
        this,
        values);
    Violation.unless(
        !mayBeIncomplete
            || world.doubted.stream()
                .anyMatch(chunk -> isWanted(new LogEntry(chunk, Long.MAX_VALUE, key, 0))),
        "an answer that no tail can change is certain",
        this,
        values);
    for (LogEntry entry : acknowledgedBefore) {
      boolean isAway = withheld.contains(entry);
      boolean isExcused = isRemoved(entry) || (mayBeIncomplete && isAway);
      Violation.unless(
          !isWanted(entry) || isExcused || values.contains(entry),
          "a get is complete or says that it is not",
          this,
          entry);
    }
  }

  /** Whether an entry of the key belongs in the answer. */
  private boolean isWanted(LogEntry entry) {
    Comparator<LogEntry> order = mode == Mode.NEWEST ? LOG_ORDER.reversed() : LOG_ORDER;
    return mode == Mode.ALL || values.isEmpty() || order.compare(entry, values.get(0)) < 0;
  }

  @Override
  public String toString() {
    return "get " + mode + " of key " + key;
  }

  /** The search for one page in sealed chunks. */
  private final class Search {
    private final ValueSearch search;
    private final Consumer<ValuePage<LogEntry>> done;
    private final LookupRound<NodeHits<LogEntry>> round;
    private int readsInFlight;

    Search(ValueSearch search, Consumer<ValuePage<LogEntry>> done) {
      this.search = search;
      this.done = done;
      ChunkSet live =
          ChunkSet.of(
              LongStream.range(0, world.chunks.size() - 1L)
                  .filter(chunk -> !world.expired.contains(chunk)));
      this.round = new LookupRound<>(cache, live, search.range(), world.candidates());
    }

    void advance() {
      if (round.outcome().isEmpty()) {
        List<NodeId> next = round.advance();
        world.nodes.stream().filter(node -> next.contains(node.id())).forEach(this::ask);
        round
            .outcome()
            .ifPresent(replies -> merge(new ValueMerge<>(search, replies, LogEntry::bytes)));
      }
    }

    private void ask(LookupNode node) {
      Coverage known = cache.of(node.id());
      world.network.send(
          Network.OUTSIDE,
          node.number(),
          () -> node + " receives " + search,
          () -> serve(node, known));
      // The budget allows only some hedges.
      if (world.random.nextBoolean()) {
        world.timeline.schedule(
            world.random.nextInt(OVERDUE_MILLIS), () -> "hedge timer", step(round::onLate));
      }
      world.timeline.schedule(
          OVERDUE_MILLIS, () -> "overdue timer", step(() -> round.onOverdue(node.id())));
      world.timeline.schedule(
          MAX_WAIT_MILLIS, () -> "timeout", step(() -> round.onFailure(node.id())));
    }

    private Runnable step(Runnable event) {
      return () -> {
        event.run();
        advance();
      };
    }

    private void serve(LookupNode node, Coverage known) {
      if (node.isRunning()) {
        Optional<LookupNode.Answer> answer = node.lookUp(key, search, known.version());
        Runnable receive =
            () ->
                answer.ifPresentOrElse(
                    one ->
                        round.onReply(
                            node.id(), one.coverage().applyTo(known).orElseThrow(), one.hits()),
                    () -> round.onFailure(node.id()));
        world.network.send(node.number(), Network.OUTSIDE, () -> node + " replies", step(receive));
      }
    }

    private void merge(ValueMerge<LogEntry> merge) {
      List<Long> chunks = merge.advance();
      Violation.unless(chunks.size() <= ValueMerge.PARALLELISM, "direct reads are bounded");
      readsInFlight = chunks.size();
      directReads += chunks.size();
      chunks.forEach(chunk -> afterDelay(() -> readDirectly(chunk, merge)));
      if (chunks.isEmpty()) {
        done.accept(merge.page());
      }
    }

    private void readDirectly(long chunk, ValueMerge<LogEntry> merge) {
      List<LookupNode.Replica> replicas =
          world.nodes.stream().flatMap(node -> node.readable(chunk).stream()).toList();
      if (world.expired.contains(chunk)) {
        merge.onRead(ChunkHits.complete(chunk, List.of()), false);
      } else if (world.incomplete.containsKey(chunk)) {
        merge.onRead(read(chunk, ownersLog(chunk), search.range().from()), true);
      } else if (replicas.isEmpty()) {
        world.trace.log(() -> SimulatedGet.this + " fails at chunk " + chunk);
        return;
      } else {
        LookupNode.Replica replica = world.pick(replicas);
        merge.onRead(read(chunk, replica.entries(), search.range().from()), false);
      }
      if (--readsInFlight == 0) {
        merge(merge);
      }
    }
  }
}
