package dev.ringo.replica;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.format.ExternalValue;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.replica.ValueHost.BlockRead;
import java.time.Duration;
import java.util.List;

/** The reader that streams large values from the nodes that have them. Thread-safe. */
public record ValueReader(ActorSystem<?> system, ValueNodes nodes) {

  /** Blocks that a stream holds or has asked for, at most. */
  private static final int WINDOW = 4;

  private static final Duration ANSWER = Duration.ofSeconds(3);

  /**
   * Streams the bytes of a value between two places, block by block. Fails if no node has a block.
   *
   * @param copies nodes with copies of the chunk, which are asked first
   */
  public Source<ByteString, NotUsed> stream(
      ChunkId chunk, ExternalValue value, List<NodeId> copies, long from, long to) {
    if (from >= to) {
      return Source.empty();
    }
    return Source.lazySource(
            () -> {
              ValueBlocks blocks = blocks(chunk, value, copies);
              return Source.range(value.blockAt(from), value.blockAt(to - 1))
                  .mapAsync(
                      WINDOW,
                      block ->
                          blocks
                              .get(block)
                              .thenApply(bytes -> cut(value.startOf(block), bytes, from, to)));
            })
        .mapMaterializedValue(begun -> NotUsed.getInstance());
  }

  private static ByteString cut(long start, byte[] bytes, long from, long to) {
    int begin = (int) Math.max(0, from - start);
    int end = (int) Math.min(bytes.length, to - start);
    return ByteString.fromArrayUnsafe(bytes, begin, end - begin);
  }

  private ValueBlocks blocks(ChunkId chunk, ExternalValue value, List<NodeId> copies) {
    return new ValueBlocks(
        system,
        nodes,
        ANSWER,
        new ValueHost.Pull(chunk, List.of(), value, copies, false, system.ignoreRef()),
        (node, wrong) -> isDamaged(wrong, copies.contains(node)));
  }

  /** Whether a wrong answer shows damage. Only nodes with a copy must have the block. */
  private static boolean isDamaged(BlockRead wrong, boolean isCopy) {
    return wrong.bytes().length > 0 ? !wrong.partial() : isCopy;
  }
}
