package dev.ringo.maintenance.proof;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.japi.Pair;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.maintenance.proof.ChunkProver.Prove;
import dev.ringo.maintenance.proof.ChunkProver.Proven;
import dev.ringo.metadata.Catalog;
import dev.ringo.proof.ChunkRoot;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and extends the chain of one domain's roots on behalf of one request. Any member may extend
 * the chain: a root is added only if it is absent, and only after the root to which it is chained.
 * Stages fail with a {@link dev.ringo.model.ReadException} if the table of roots is unavailable.
 */
final class RootChain {

  /** Number of chunks that are hashed concurrently, usually on different nodes. */
  private static final int PARALLELISM = 4;

  private static final int READ_PARALLELISM = 64;
  private static final Logger LOG = LoggerFactory.getLogger(RootChain.class);

  private final ActorSystem<?> system;
  private final Catalog catalog;
  private final ClosedRoots roots;
  private final Provers provers;
  private final DomainName domain;
  private final long creation;
  private final String created;
  private final long deadline;
  private volatile boolean hasAdded;

  /**
   * @param deadline the {@link System#nanoTime} at which the request times out
   */
  RootChain(
      ActorSystem<?> system,
      Provers provers,
      Catalog catalog,
      ClosedRoots roots,
      DomainName internalName,
      long creation,
      long deadline) {
    this.system = system;
    this.catalog = catalog;
    this.roots = roots;
    this.provers = provers;
    this.domain = internalName;
    this.creation = creation;
    this.created =
        catalog.policy(internalName).bucket().standby().isPresent()
            ? nameOfStandby(internalName)
            : Proofs.formatCreation(creation);
    this.deadline = deadline;
  }

  /**
   * Returns what names a standby in the table of roots. It has the creation id of its source, like
   * any earlier standby of that source.
   */
  static String nameOfStandby(DomainName internalName) {
    return ChunkId.of(0, internalName).toString();
  }

  /**
   * Returns the root of a closed chunk, after recording it and its predecessors if necessary. Empty
   * if no replica of one of them answers, or if another member is recording them.
   */
  CompletionStage<Optional<ChunkRoot>> rootOf(long chunk) {
    return find(chunk)
        .thenCompose(
            root ->
                root.isPresent() || isGone(chunk)
                    ? completedFuture(root)
                    : roots
                        .create(remaining())
                        .thenCompose(any -> firstMissing(startOfChain(chunk), chunk, 1))
                        .thenCompose(first -> extend(first, chunk)));
  }

  /** Whether this request has recorded a root, even if it has failed since. */
  boolean hasAdded() {
    return hasAdded;
  }

  /** Returns the hash to which a chunk is chained; see {@link #rootOf}. */
  CompletionStage<Optional<String>> hashBefore(long chunk) {
    return chunk == 0
        ? completedFuture(Optional.of(ChunkRoot.NONE))
        : rootOf(chunk - 1)
            .thenApply(
                root ->
                    root.isEmpty() && isExpired(chunk - 1)
                        ? Optional.of(ChunkRoot.NONE)
                        : root.map(ChunkRoot::chained));
  }

  /**
   * Makes the recorded root of a chunk that of its closed replicas, whose log a recovery may have
   * replaced, and chains the later roots to it. Reads no later chunk, and can be repeated after a
   * failure. Returns false, and changes nothing, unless the replicas that answer agree.
   */
  CompletionStage<Boolean> repairFrom(long chunk) {
    return find(chunk)
        .thenCompose(recorded -> recorded.map(this::repair).orElse(completedFuture(true)));
  }

  private CompletionStage<Boolean> repair(ChunkRoot recorded) {
    return provers
        .askAll(rootRequest(recorded.chunk()), remaining().dividedBy(2).plusMillis(1))
        .thenCompose(
            replies -> {
              List<ChunkRoot> actual =
                  replies.stream()
                      .filter(proven -> proven.created() == creation)
                      .map(proven -> proven.root(recorded.chunk(), recorded.before()))
                      .distinct()
                      .toList();
              if (actual.size() != 1) {
                return completedFuture(false);
              }
              return replace(recorded, actual.get(0)).thenCompose(this::chainLaterRoots);
            });
  }

  private CompletionStage<Boolean> chainLaterRoots(ChunkRoot first) {
    return Source.fromJavaStream(() -> LongStream.range(first.chunk() + 1, Long.MAX_VALUE).boxed())
        .mapAsync(READ_PARALLELISM, this::find)
        .takeWhile(Optional::isPresent)
        .map(Optional::orElseThrow)
        .runFoldAsync(
            first,
            (last, next) ->
                replace(
                    next, new ChunkRoot(next.chunk(), next.entries(), next.root(), last.chained())),
            system)
        .thenApply(last -> true);
  }

  private CompletionStage<ChunkRoot> replace(ChunkRoot recorded, ChunkRoot actual) {
    if (!recorded.root().equals(actual.root())) {
      LOG.warn(
          "The log of chunk {} of {} was replaced, so earlier proofs may not be extendable: its root"
              + " was {} and is now {}",
          actual.chunk(),
          domain,
          recorded.root(),
          actual.root());
    }
    return recorded.equals(actual)
        ? completedFuture(actual)
        : roots.replace(created, actual, remaining()).thenApply(done -> actual);
  }

  private Function<ActorRef<Proven>, Prove> rootRequest(long number) {
    return replyTo -> new Prove(ChunkId.of(number, domain), 0, true, 0, new byte[0], 0, replyTo);
  }

  /** Returns the first of the consecutive live chunks that end with a chunk. */
  private long startOfChain(long chunk) {
    long start = Math.min(chunk, catalog.policy(domain).first());
    while (start > 0 && !isExpired(start - 1)) {
      start--;
    }
    return start;
  }

  /** Finds the end of the recorded roots by an exponential search backward from a missing one. */
  private CompletionStage<Long> firstMissing(long min, long missing, long step) {
    if (min == missing) {
      return completedFuture(missing);
    }
    long probe = Math.max(missing - step, (min + missing) / 2);
    return find(probe)
        .thenCompose(
            root ->
                root.isPresent()
                    ? firstMissing(probe + 1, missing, step)
                    : firstMissing(min, probe, 2 * step));
  }

  private CompletionStage<Optional<ChunkRoot>> extend(long first, long last) {
    return hashBefore(first)
        .thenCompose(
            hash ->
                hash.isPresent()
                    ? extend(first, last, new AtomicReference<>(hash))
                    : completedFuture(Optional.empty()));
  }

  /**
   * @param head the hash at the end of the chain; empty once a root could not be recorded
   */
  private CompletionStage<Optional<ChunkRoot>> extend(
      long first, long last, AtomicReference<Optional<String>> head) {
    return Source.fromJavaStream(() -> LongStream.rangeClosed(first, last).boxed())
        .mapAsync(PARALLELISM, chunk -> hash(chunk).thenApply(proven -> Pair.create(chunk, proven)))
        .mapAsync(
            1,
            hashed ->
                append(hashed.first(), hashed.second(), head.get())
                    .whenComplete(
                        (root, failure) ->
                            head.set(
                                failure == null ? root.map(ChunkRoot::chained) : Optional.empty())))
        .takeWhile(Optional::isPresent, true)
        .runWith(Sink.last(), system);
  }

  private CompletionStage<Optional<Proven>> hash(long number) {
    return provers
        .ask(ChunkId.of(number, domain), rootRequest(number), deadline)
        .thenApply(reply -> reply.filter(proven -> proven.created() == creation));
  }

  private CompletionStage<Optional<ChunkRoot>> append(
      long chunk, Optional<Proven> proven, Optional<String> head) {
    if (proven.isEmpty() || head.isEmpty() || isGone(chunk)) {
      return completedFuture(Optional.empty());
    }
    ChunkRoot root = proven.get().root(chunk, head.get());
    return roots
        .add(created, root, remaining())
        .thenApply(
            isAdded -> {
              if (isAdded) {
                hasAdded = true;
              }
              return Optional.of(root).filter(any -> isAdded);
            });
  }

  private CompletionStage<Optional<ChunkRoot>> find(long chunk) {
    return roots.find(created, chunk, remaining());
  }

  private boolean isExpired(long chunk) {
    return catalog.policy(domain).isExpired(chunk);
  }

  private boolean isGone(long chunk) {
    return isExpired(chunk) || catalog.isDeleted(domain);
  }

  private Duration remaining() {
    return Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
  }
}
