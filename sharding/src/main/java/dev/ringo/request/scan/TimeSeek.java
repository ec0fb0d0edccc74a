package dev.ringo.request.scan;

import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replica.ReplicaBounds;
import dev.ringo.replica.ReplicaBounds.FindByTime;
import dev.ringo.replica.ReplicaBounds.TimeQuery;
import dev.ringo.replica.ReplicaBounds.TimeReply;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds the next chunk that a scan by time has to read, with one request per node. A binary search
 * would not do, because restores put old timestamps into new chunks. A chunk is skipped only if a
 * closed replica rules it out. Thread-safe.
 */
public final class TimeSeek {
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  /** A seek takes at most this part of the read's remaining time. */
  private static final int TIMEOUT_DIVISOR = 4;

  private final long from;
  private final BitSet outside = new BitSet();
  private final CompletableFuture<Long> result = new CompletableFuture<>();
  private long firstOverlap;
  private int awaited;

  private TimeSeek(TimeQuery query, int nodes) {
    this.from = query.from();
    this.firstOverlap = query.to();
    this.awaited = nodes;
  }

  /** Returns the first chunk that cannot be skipped, at most the query's end. Never fails. */
  public static CompletionStage<Long> firstToRead(
      ClusterView view, NodeRpc rpc, TimeQuery query, long deadlineNanos) {
    long nanos = (deadlineNanos - System.nanoTime()) / TIMEOUT_DIVISOR;
    Duration timeout = Duration.ofNanos(Math.min(nanos, MAX_WAIT.toNanos()));
    return firstToRead(
        query,
        view.membership().reachable().stream()
            .filter(node -> timeout.toMillis() > 0)
            .map(
                node ->
                    rpc.<FindByTime, TimeReply>ask(
                        node, ReplicaBounds.NAME, to -> new FindByTime(query, to), timeout))
            .toList());
  }

  /** Completes as soon as further replies cannot skip more, so a paused node seldom delays it. */
  public static CompletionStage<Long> firstToRead(
      TimeQuery query, List<CompletionStage<Optional<TimeReply>>> replies) {
    TimeSeek seek = new TimeSeek(query, replies.size());
    for (CompletionStage<Optional<TimeReply>> pending : replies) {
      pending.thenAccept(reply -> seek.add(reply).ifPresent(seek.result::complete));
    }
    return replies.isEmpty() ? CompletableFuture.completedFuture(query.from()) : seek.result;
  }

  private synchronized OptionalLong add(Optional<TimeReply> reply) {
    awaited--;
    if (reply.isPresent()) {
      outside.or(BitSet.valueOf(reply.get().outside()));
      firstOverlap = Math.min(firstOverlap, reply.get().firstOverlap());
    }
    long first = Math.min(firstOverlap, from + outside.nextClearBit(0));
    return first == firstOverlap || awaited == 0 ? OptionalLong.of(first) : OptionalLong.empty();
  }
}
