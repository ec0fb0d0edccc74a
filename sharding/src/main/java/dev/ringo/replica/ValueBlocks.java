package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import dev.ringo.format.ExternalValue;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.DataTransport;
import dev.ringo.replica.ValueHost.BlockRead;
import dev.ringo.replica.ValueHost.Pull;
import dev.ringo.replica.ValueHost.ReadBlock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The blocks of one value, read from the nodes that have it, and checked. If a node has a wrong
 * block or none, or does not answer, the next node is asked. A node with a damaged file is asked
 * once to mend it. Thread-safe.
 */
final class ValueBlocks {

  private static final Logger LOG = LoggerFactory.getLogger(ValueBlocks.class);

  /** Largest number of times that each node is asked for a block. */
  private static final int ROUNDS = 2;

  /** Number of timeouts after which a late answer is not taken any more. */
  private static final int MOST_TIMEOUTS = 5;

  private final ActorSystem<?> system;
  private final ValueNodes nodes;
  private final Duration timeout;
  private final Pull pull;
  private final ExternalValue value;
  private final BiPredicate<NodeId, BlockRead> showsDamage;
  private final Set<NodeId> checked = ConcurrentHashMap.newKeySet();

  /** Nodes that are asked before all others. */
  private volatile List<NodeId> first;

  /** The number of the node that gave the last block, and is asked first for the next one. */
  private final AtomicInteger preferred = new AtomicInteger();

  /** The wait for a node. Longer after a late block, as more requests slow a slow link further. */
  private volatile long waitNanos;

  /**
   * @param timeout time without an answer after which the next node is asked, too
   * @param pull names the value, and the nodes that are asked before all others
   * @param showsDamage whether a node's answer without the right block means that its file is
   *     damaged
   */
  ValueBlocks(
      ActorSystem<?> system,
      ValueNodes nodes,
      Duration timeout,
      Pull pull,
      BiPredicate<NodeId, BlockRead> showsDamage) {
    this.system = system;
    this.nodes = nodes;
    this.timeout = timeout;
    this.waitNanos = timeout.toNanos();
    this.pull = pull;
    this.value = pull.value();
    this.first = pull.from();
    this.showsDamage = showsDamage;
  }

  void startWith(List<NodeId> more) {
    first = more;
  }

  /** Returns the time after which a block that is requested now is asked of the next node. */
  Duration waitForNode() {
    return Duration.ofNanos(Math.min(waitNanos, MOST_TIMEOUTS * timeout.toNanos()));
  }

  /** Returns a block; fails with an {@link IOException} if no node has it. */
  CompletionStage<byte[]> get(int block) {
    CompletableFuture<byte[]> found = new CompletableFuture<>();
    askInRounds(block, 1, found)
        .whenComplete(
            (done, failure) -> {
              if (!found.isDone()) {
                String lack =
                    "no node has block %d of %s of %s".formatted(block, value, pull.chunk());
                found.completeExceptionally(new IOException(lack, failure));
              }
            });
    return found;
  }

  /** Looks up the nodes for each round, as copies may move while a large value is read. */
  private CompletionStage<Void> askInRounds(int block, int round, CompletableFuture<byte[]> found) {
    if (found.isDone() || round > ROUNDS) {
      return CompletableFuture.completedFuture(null);
    }
    return askAll(block, nodes.startingWith(first, pull.chunk()), preferred.get(), 0, found)
        .thenCompose(done -> askInRounds(block, round + 1, found));
  }

  private CompletionStage<Void> askAll(
      int block, List<NodeId> among, int from, int failures, CompletableFuture<byte[]> found) {
    if (failures == among.size()) {
      return CompletableFuture.completedFuture(null);
    }
    int asked = from + failures;
    return ask(among.get(asked % among.size()), block, found)
        .thenCompose(
            done -> {
              if (found.isDone()) {
                return CompletableFuture.completedFuture(null);
              }
              preferred.compareAndSet(asked, asked + 1);
              return askAll(block, among, from, failures + 1, found);
            });
  }

  private void checkIfDamaged(NodeId node, BlockRead wrong) {
    if (showsDamage.test(node, wrong) && checked.add(node)) {
      LOG.warn("{} of {} is damaged on {}", value, pull.chunk(), node);
      ValueHost.Check check = new ValueHost.Check(pull.chunk(), value, system.ignoreRef());
      nodes.hostOn(node).ifPresent(host -> host.tell(check));
    }
  }

  /** Asks a node; ends with its answer or after the wait. A right answer counts even if late. */
  private CompletionStage<Void> ask(NodeId node, int block, CompletableFuture<byte[]> found) {
    Optional<ActorRef<ValueHost.Command>> host = nodes.hostOn(node);
    if (host.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    long from = value.startOf(block);
    int length = value.lengthOf(block);
    long began = System.nanoTime();
    CompletableFuture<BlockRead> answer =
        DataTransport.get(system)
            .<ValueHost.Command, BlockRead>ask(
                host.get(),
                replyTo ->
                    new ReadBlock(
                        pull.chunk(), pull.alsoIn(), value.name(), from, length, block, replyTo),
                timeout.multipliedBy(MOST_TIMEOUTS))
            .toCompletableFuture()
            .copy();
    // An unanswered request must not keep the block of another node in memory.
    var unused = found.whenComplete((bytes, failure) -> answer.cancel(false));
    return answer
        .thenAcceptAsync(
            read -> {
              if (value.isBlock(block, read.bytes())) {
                long took = System.nanoTime() - began;
                waitNanos = took > timeout.toNanos() ? 2 * took : timeout.toNanos();
                found.complete(read.bytes());
              } else {
                checkIfDamaged(node, read);
              }
            },
            system.executionContext())
        .exceptionally(failure -> null)
        .completeOnTimeout(null, waitNanos, TimeUnit.NANOSECONDS);
  }
}
