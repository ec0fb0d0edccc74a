package dev.ringo.request.read;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.lookup.Candidates;
import dev.ringo.lookup.ChunkAssignment;
import dev.ringo.lookup.ChunkRange;
import dev.ringo.lookup.ChunkSet;
import dev.ringo.lookup.Coverage;
import dev.ringo.lookup.CoverageCache;
import dev.ringo.lookup.LookupRound;
import dev.ringo.lookup.LookupRound.Replies;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replica.read.LookupReply;
import dev.ringo.replica.read.LookupRequest;
import dev.ringo.replica.read.LookupServer;
import dev.ringo.request.KnownChunks;
import dev.ringo.request.RequestSender;
import dev.ringo.request.read.LookupBatcher.Answer;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Sends a query to the nodes that a {@link LookupRound} chooses. Thread-safe. */
public final class NodeLookups {

  /** Time without a reply after which a node is replaced, whatever the hedge budget. */
  private static final Duration OVERDUE_AFTER = Duration.ofMillis(300);

  /** Maximum wait for a node that no other can replace. Then its chunks are read directly. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(3);

  /** Time for which a node is avoided after a reply was overdue, unless it recovers earlier. */
  private static final Duration AVOID_SLOW_NODE = Duration.ofSeconds(5);

  /** Time after which all nodes are asked again, so that rebuilt ones take their share of load. */
  private static final Duration REDISCOVERY_INTERVAL = Duration.ofMinutes(10);

  private static final int MAX_DOMAINS = 10_000;

  /** A domain's cached coverages, and its chunks before {@code end} that a policy retains. */
  private static final class CachedDomain {
    private final CoverageCache coverages = new CoverageCache();
    private RetentionPolicy policy = RetentionPolicy.NONE;
    private long end;
    private ChunkSet live = ChunkSet.of(LongStream.empty());

    synchronized ChunkSet live(RetentionPolicy current, long minEnd) {
      if (minEnd > end || !current.equals(policy)) {
        end = Math.max(end, minEnd);
        live = ChunkSet.of(current.live(0, end));
      }
      policy = current;
      return live;
    }
  }

  private final NodeRpc rpc;
  private final LookupServer server;
  private final ClusterView view;
  private final Optional<NodeId> self;
  private final KnownChunks chunks;
  private final RequestSender requests;
  private final Cache<DomainName, CachedDomain> domains =
      Caffeine.newBuilder()
          .maximumSize(MAX_DOMAINS)
          .expireAfterWrite(REDISCOVERY_INTERVAL)
          .executor(Runnable::run)
          .build();

  /** When each slow node will be asked again, in nanoseconds. */
  private final Map<NodeId, Long> slowUntil = new ConcurrentHashMap<>();

  private final LongAdder sent = new LongAdder();
  private final LongAdder overdue = new LongAdder();

  public NodeLookups(
      ClusterView view,
      NodeRpc rpc,
      RequestSender requests,
      LookupServer server,
      KnownChunks chunks) {

    this.rpc = rpc;
    this.server = server;
    this.chunks = chunks;
    this.view = view;
    this.self = view.self().map(NodeName::id);
    this.requests = requests;
  }

  /** Returns the number of queries that were sent to other nodes. */
  long sent() {
    return sent.sum();
  }

  /** Returns the number of queries that were not answered in time. */
  long overdue() {
    return overdue.sum();
  }

  /**
   * Asks nodes until their replies cover a range of sealed chunks, or no further node can help.
   *
   * @param query creates the query, given the domain's live sealed chunks
   * @param decoder converts a result; throws {@link DamagedEntryException} if it is corrupted
   * @param isLate whether to hedge at once
   */
  <R> CompletionStage<Replies<R>> ask(
      DomainName domain,
      ChunkRange range,
      Function<ChunkSet, LookupRequest.Query> query,
      Function<LookupReply.Result, R> decoder,
      long deadlineNanos,
      boolean isLate) {
    CachedDomain cached = domains.get(domain, name -> new CachedDomain());
    ChunkSet live = cached.live(chunks.policy(domain), range.last() + 1);
    LookupRequest.Query message = query.apply(live);
    Exchange<R> exchange =
        new Exchange<>(
            new LookupRound<>(cached.coverages, live, range, candidates()),
            node -> send(node, domain, message, cached.coverages, deadlineNanos),
            decoder,
            limited(OVERDUE_AFTER, deadlineNanos, 4));
    exchange.step(() -> {});
    rpc.hedges().ifLate(exchange.outcome, isLate, () -> exchange.step(exchange.round::onLate));
    return exchange.outcome;
  }

  /** Whether this node's index covers all live chunks in a range, and has not been slow. */
  boolean isCoveredHere(DomainName domain, ChunkRange range) {
    Long avoidedUntil = slowUntil.get(self.orElseThrow());
    return (avoidedUntil == null || System.nanoTime() - avoidedUntil >= 0)
        && assignToSelf(domain, range, server.coverageOf(domain)).isPresent();
  }

  /** Like {@link #ask}, but blocks, and is empty unless this node's index covers the range. */
  <R> Optional<Replies<R>> askOwn(
      DomainName domain,
      ChunkRange range,
      LookupRequest.Query query,
      Function<LookupReply.Result, R> decoder) {
    LookupServer.Answers answers = server.executeNow(domain, query.local());
    LookupReply.Result result = answers.results().get(0);
    return assignToSelf(domain, range, answers.coverage())
        .filter(any -> !(result instanceof LookupReply.Refused))
        .map(all -> new Replies<>(Map.of(self.orElseThrow(), decoder.apply(result)), all));
  }

  private Optional<ChunkAssignment> assignToSelf(
      DomainName domain, ChunkRange range, Coverage own) {
    CachedDomain cached = domains.get(domain, name -> new CachedDomain());
    ChunkSet live = cached.live(chunks.policy(domain), range.last() + 1);
    return Optional.of(cached.coverages.assign(live, Map.of(self.orElseThrow(), own)))
        .filter(it -> !it.uncovered().intersects(range));
  }

  /** Limits a wait to a fraction of the remaining time, which leaves time for the fallback. */
  private static Duration limited(Duration wait, long deadlineNanos, int divisor) {
    long share = Math.max(1, (deadlineNanos - System.nanoTime()) / divisor);
    return Duration.ofNanos(Math.min(wait.toNanos(), share));
  }

  private Candidates candidates() {
    if (requests.isInMinority()) {
      return new Candidates(self, List.of(), List.of());
    }
    slowUntil.values().removeIf(until -> System.nanoTime() - until >= 0);
    List<NodeId> responsive = new ArrayList<>();
    List<NodeId> slow = new ArrayList<>();
    for (NodeId node : new TreeSet<>(view.membership().reachable())) {
      boolean isSlow = slowUntil.containsKey(node) || !view.membership().isResponsive(node);
      (isSlow ? slow : responsive).add(node);
    }
    Optional<NodeId> local = self.filter(responsive::contains);
    local.ifPresent(responsive::remove);
    return new Candidates(local, responsive, slow);
  }

  private CompletionStage<Answer> send(
      NodeId node,
      DomainName domain,
      LookupRequest.Query query,
      CoverageCache coverages,
      long deadlineNanos) {
    long waitNanos = limited(MAX_WAIT, deadlineNanos, 2).toNanos();
    if (self.filter(node::equals).isPresent()) {
      CompletableFuture<Answer> answer =
          server
              .execute(domain, List.of(query.local()))
              .thenApply(answers -> new Answer(answers.coverage(), answers.results().get(0)))
              .toCompletableFuture();
      rpc.hedges()
          .unlessDone(
              answer, Duration.ofNanos(waitNanos), () -> answer.complete(LookupBatcher.NO_ANSWER));
      return answer;
    }
    sent.increment();
    LookupBatcher.Key batcher =
        new LookupBatcher.Key(node, domain, query.maxBytes() > Gets.FIRST_BYTES);
    return requests.add(
        batcher,
        messenger -> new LookupBatcher(batcher, messenger),
        new LookupBatcher.Lookup(query, coverages, System.nanoTime() + waitNanos));
  }

  /** Drives one round with the events of its replies and timers, which come from any thread. */
  private final class Exchange<R> {
    private final LookupRound<R> round;
    private final Function<NodeId, CompletionStage<Answer>> sender;
    private final Function<LookupReply.Result, R> decoder;
    private final Duration overdueAfter;
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<Replies<R>> outcome = new CompletableFuture<>();

    Exchange(
        LookupRound<R> round,
        Function<NodeId, CompletionStage<Answer>> sender,
        Function<LookupReply.Result, R> decoder,
        Duration overdueAfter) {
      this.round = round;
      this.sender = sender;
      this.decoder = decoder;
      this.overdueAfter = overdueAfter;
    }

    void step(Runnable event) {
      try {
        List<NodeId> nodes;
        Optional<Replies<R>> replies;
        synchronized (round) {
          event.run();
          nodes = round.advance();
          replies = round.outcome();
        }
        replies.ifPresent(outcome::complete);
        nodes.forEach(this::ask);
      } catch (RuntimeException e) {
        outcome.completeExceptionally(e);
      }
    }

    private void ask(NodeId node) {
      CompletionStage<Answer> reply =
          sender.apply(node).exceptionally(aborted -> LookupBatcher.NO_ANSWER);
      reply.thenAccept(answer -> step(() -> onAnswer(node, answer)));
      rpc.hedges()
          .unlessDone(reply.toCompletableFuture(), overdueAfter, () -> step(() -> onOverdue(node)));
    }

    private void onAnswer(NodeId node, Answer answer) {
      if (answer.result() instanceof LookupReply.Refused) {
        round.onFailure(node);
        return;
      }
      if (System.nanoTime() - startNanos < overdueAfter.toNanos()) {
        slowUntil.remove(node);
      }
      try {
        round.onReply(node, answer.coverage(), decoder.apply(answer.result()));
      } catch (DamagedEntryException e) {
        round.onFailure(node);
      }
    }

    private void onOverdue(NodeId node) {
      if (round.onOverdue(node)) {
        overdue.increment();
        slowUntil.put(node, System.nanoTime() + AVOID_SLOW_NODE.toNanos());
      }
    }
  }
}
