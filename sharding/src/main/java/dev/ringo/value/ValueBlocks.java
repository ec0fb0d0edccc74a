package dev.ringo.value;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import dev.ringo.entry.ExternalValue;
import dev.ringo.ring.NodeId;
import dev.ringo.value.ValueHost.BlockRead;
import dev.ringo.value.ValueHost.Pull;
import dev.ringo.value.ValueHost.ReadBlock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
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

  /**
   * @param timeout time that a node has to answer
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
    this.pull = pull;
    this.value = pull.value();
    this.first = pull.from();
    this.showsDamage = showsDamage;
  }

  void startWith(List<NodeId> more) {
    first = more;
  }

  /** Returns a block; fails with an {@link IOException} if no node has it. */
  CompletionStage<byte[]> get(int block) {
    return get(block, 1);
  }

  /** Looks up the nodes for each round, as copies may move while a large value is read. */
  private CompletionStage<byte[]> get(int block, int round) {
    return askAll(block, nodes.startingWith(first, pull.chunk()), preferred.get(), 0)
        .thenCompose(
            found -> {
              if (found.isEmpty() && round < ROUNDS) {
                return get(block, round + 1);
              }
              return found
                  .map(CompletableFuture::completedFuture)
                  .orElseGet(
                      () ->
                          CompletableFuture.failedFuture(
                              new IOException(
                                  "no node has block %d of %s of %s"
                                      .formatted(block, value, pull.chunk()))));
            });
  }

  private CompletionStage<Optional<byte[]>> askAll(
      int block, List<NodeId> among, int from, int failures) {
    if (failures == among.size()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    int asked = from + failures;
    NodeId node = among.get(asked % among.size());
    return ask(node, block)
        .thenCompose(
            answer -> {
              if (answer.isPresent() && value.isBlock(block, answer.get().bytes())) {
                return CompletableFuture.completedFuture(answer.map(BlockRead::bytes));
              }
              answer.ifPresent(wrong -> checkIfDamaged(node, wrong));
              preferred.compareAndSet(asked, asked + 1);
              return askAll(block, among, from, failures + 1);
            });
  }

  private void checkIfDamaged(NodeId node, BlockRead wrong) {
    if (showsDamage.test(node, wrong) && checked.add(node)) {
      LOG.warn("{} of {} is damaged on {}", value, pull.chunk(), node);
      ValueHost.Check check = new ValueHost.Check(pull.chunk(), value, system.ignoreRef());
      nodes.hostOn(node).ifPresent(host -> host.tell(check));
    }
  }

  /** Asks a node; empty if it is gone, or does not answer. */
  private CompletionStage<Optional<BlockRead>> ask(NodeId node, int block) {
    Optional<ActorRef<ValueHost.Command>> host = nodes.hostOn(node);
    if (host.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    long from = value.startOf(block);
    int length = value.lengthOf(block);
    return AskPattern.<ValueHost.Command, BlockRead>ask(
            host.get(),
            replyTo ->
                new ReadBlock(
                    pull.chunk(), pull.alsoIn(), value.name(), from, length, block, replyTo),
            timeout,
            system.scheduler())
        .handleAsync((answer, failure) -> Optional.ofNullable(answer), system.executionContext());
  }
}
