package dev.ringo.replica.blob;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.format.BlobRef;
import dev.ringo.replica.blob.BlobHost.BlockRead;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.DataTransport;
import dev.ringo.throttle.HedgeBudget;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** The reader that streams blobs from the nodes that have them. Thread-safe. */
public record BlobReader(DataTransport transport, BlobNodes nodes, HedgeBudget hedges) {

  /** Maximum number of blocks that a stream has buffered or in flight. */
  private static final int WINDOW = 4;

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);

  /**
   * Streams the bytes of a blob between two offsets, block by block. Fails if no node has a block.
   *
   * @param first nodes that are asked before all others
   * @param hasReplica whether a node that lacks the blob has to repair it
   */
  public Source<ByteString, NotUsed> stream(
      ChunkId chunk,
      BlobRef value,
      List<NodeId> first,
      Predicate<NodeId> hasReplica,
      long from,
      long to) {
    if (from >= to) {
      return Source.empty();
    }
    return Source.lazySource(
            () -> {
              BlobBlocks blocks = blocks(chunk, value, first, hasReplica);
              return Source.range(value.blockAt(from), value.blockAt(to - 1))
                  .mapAsync(
                      WINDOW,
                      block ->
                          blocks
                              .getHedged(block, hedges)
                              .thenApply(bytes -> slice(value.startOf(block), bytes, from, to)));
            })
        .mapMaterializedValue(ignored -> NotUsed.getInstance());
  }

  private static ByteString slice(long start, byte[] bytes, long from, long to) {
    int begin = (int) Math.max(0, from - start);
    int end = (int) Math.min(bytes.length, to - start);
    return ByteString.fromArrayUnsafe(bytes, begin, end - begin);
  }

  private BlobBlocks blocks(
      ChunkId chunk, BlobRef value, List<NodeId> first, Predicate<NodeId> hasReplica) {
    return new BlobBlocks(
        transport,
        nodes,
        REPLY_TIMEOUT,
        new BlobHost.Pull(
            chunk, List.of(), value, first, false, false, transport.system().ignoreRef()),
        (node, invalidReply) -> isDamaged(invalidReply, hasReplica.test(node)));
  }

  /**
   * Whether an invalid reply indicates corruption. Only nodes with a replica must have the block.
   */
  private static boolean isDamaged(BlockRead invalidReply, boolean isReplica) {
    return invalidReply.bytes().length > 0 ? !invalidReply.partial() : isReplica;
  }
}
