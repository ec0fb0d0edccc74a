package dev.ringo.replica.blob;

import akka.actor.typed.ActorRef;
import dev.ringo.format.BlobRef;
import dev.ringo.replica.blob.BlobHost.BlockRead;
import dev.ringo.replica.blob.BlobHost.Pull;
import dev.ringo.replica.blob.BlobHost.ReadBlock;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.DataTransport;
import dev.ringo.throttle.HedgeBudget;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches and verifies the blocks of one blob. If a node returns a corrupt block or none, or does
 * not respond, the next node is tried. A node with a corrupt file is asked once to repair it.
 * Thread-safe.
 */
final class BlobBlocks {

  private static final Logger LOG = LoggerFactory.getLogger(BlobBlocks.class);

  /** Number of timeouts after which a late reply is discarded. */
  private static final int MAX_TIMEOUTS = 5;

  private final DataTransport transport;
  private final BlobNodes nodes;
  private final Duration timeout;
  private final Pull pull;
  private final BlobRef value;
  private final BiPredicate<NodeId, BlockRead> showsDamage;
  private final Set<NodeId> checked = ConcurrentHashMap.newKeySet();

  /** Nodes that are asked before all others. */
  private volatile List<NodeId> first;

  /** The node that supplied the last block, which is tried first for the next one. */
  private volatile Optional<NodeId> lastSource = Optional.empty();

  /**
   * How long to wait for a node before hedging. It grows after a late block, since more requests
   * would congest a slow link further.
   */
  private volatile long waitNanos;

  /**
   * @param timeout time without a reply after which the next node is asked, too
   * @param pull names the blob, and the nodes that are asked before all others
   * @param showsDamage whether a node's reply without the right block means that its file is
   *     damaged
   */
  BlobBlocks(
      DataTransport transport,
      BlobNodes nodes,
      Duration timeout,
      Pull pull,
      BiPredicate<NodeId, BlockRead> showsDamage) {
    this.transport = transport;
    this.nodes = nodes;
    this.timeout = timeout;
    this.waitNanos = timeout.toNanos();
    this.pull = pull;
    this.value = pull.value();
    this.first = pull.from();
    this.showsDamage = showsDamage;
  }

  void startWith(List<NodeId> preferredNodes) {
    first = preferredNodes;
  }

  /** Returns the current delay before a block request is hedged to the next node. */
  Duration hedgeDelay() {
    return Duration.ofNanos(Math.min(waitNanos, MAX_TIMEOUTS * timeout.toNanos()));
  }

  /** Like {@link #get}, but also asks the second node if the block is late. */
  CompletionStage<byte[]> getHedged(int block, HedgeBudget hedges) {
    List<NodeId> candidates = candidates();
    Optional<NodeId> second = candidates.stream().skip(1).findFirst().filter(nodes::isResponsive);
    CompletableFuture<byte[]> found = get(block, candidates);
    second.ifPresent(node -> hedges.ifLate(found, () -> ask(node, block, found)));
    return found;
  }

  /** Returns the likely holders, then all other nodes. Only its gateway surely has a put's blob. */
  private List<NodeId> candidates() {
    Comparator<NodeId> order =
        Comparator.comparing(node -> !pull.forPut() && !nodes.isResponsive(node));
    Stream<NodeId> holders = Stream.concat(lastSource.stream(), first.stream()).sorted(order);
    return Stream.concat(holders, nodes.nearest(pull.chunk()).stream().sorted(order))
        .distinct()
        .toList();
  }

  /** Returns a block; fails with an {@link IOException} if no node has it. */
  CompletableFuture<byte[]> get(int block) {
    return get(block, candidates());
  }

  /** Asks each node twice at most. Looks them up again, as replicas may move meanwhile. */
  private CompletableFuture<byte[]> get(int block, List<NodeId> candidates) {
    CompletableFuture<byte[]> found = new CompletableFuture<>();
    askAll(block, candidates.iterator(), found)
        .thenCompose(
            done ->
                found.isDone()
                    ? CompletableFuture.completedFuture(null)
                    : askAll(block, candidates().iterator(), found))
        .whenComplete(
            (done, failure) -> {
              if (!found.isDone()) {
                String message =
                    "no node has block %d of %s of %s".formatted(block, value, pull.chunk());
                found.completeExceptionally(new IOException(message, failure));
              }
            });
    return found;
  }

  private CompletionStage<Void> askAll(
      int block, Iterator<NodeId> candidates, CompletableFuture<byte[]> found) {
    return found.isDone() || !candidates.hasNext()
        ? CompletableFuture.completedFuture(null)
        : ask(candidates.next(), block, found)
            .thenCompose(done -> askAll(block, candidates, found));
  }

  private void checkIfDamaged(NodeId node, BlockRead invalidReply) {
    if (showsDamage.test(node, invalidReply) && checked.add(node)) {
      LOG.warn("{} of {} is damaged on {}", value, pull.chunk(), node);
      BlobHost.Check check =
          new BlobHost.Check(pull.chunk(), value, transport.system().ignoreRef());
      nodes.hostOn(node).ifPresent(host -> host.tell(check));
    }
  }

  /**
   * Asks a node, and completes on its reply or after the wait. A valid reply is used even if it is
   * late.
   */
  private CompletionStage<Void> ask(NodeId node, int block, CompletableFuture<byte[]> found) {
    Optional<ActorRef<BlobHost.Command>> host = nodes.hostOn(node);
    if (host.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    long from = value.startOf(block);
    int length = value.lengthOf(block);
    long startNanos = System.nanoTime();
    CompletableFuture<BlockRead> reply =
        transport
            .<BlobHost.Command, BlockRead>ask(
                host.get(),
                replyTo ->
                    new ReadBlock(
                        pull.chunk(),
                        pull.alsoIn(),
                        value.name(),
                        from,
                        length,
                        block,
                        pull.isBackground(),
                        replyTo),
                timeout.multipliedBy(MAX_TIMEOUTS))
            .toCompletableFuture()
            .copy();
    // An unanswered request must not keep the block of another node in memory.
    var unused = found.whenComplete((bytes, failure) -> reply.cancel(false));
    return reply
        .thenAcceptAsync(
            read -> {
              if (value.matchesBlock(block, read.bytes())) {
                long elapsedNanos = System.nanoTime() - startNanos;
                waitNanos = elapsedNanos > timeout.toNanos() ? 2 * elapsedNanos : timeout.toNanos();
                lastSource = Optional.of(node);
                found.complete(read.bytes());
              } else {
                checkIfDamaged(node, read);
              }
            },
            transport.system().executionContext())
        .exceptionally(failure -> null)
        .completeOnTimeout(null, waitNanos, TimeUnit.NANOSECONDS);
  }
}
