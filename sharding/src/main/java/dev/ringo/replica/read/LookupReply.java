package dev.ringo.replica.read;

import dev.ringo.format.CodecTag;
import dev.ringo.lookup.ChunkHits;
import dev.ringo.lookup.Coverage;
import dev.ringo.lookup.NodeHits;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.rpc.DataMessage;
import dev.ringo.rpc.Reply;
import java.util.List;
import java.util.function.Function;

/**
 * The reply to a {@link LookupRequest}.
 *
 * @param coverage the chunks for which the results are complete
 * @param results one for each query
 */
public record LookupReply(long request, Coverage.Update coverage, List<Result> results)
    implements DataMessage, Reply {

  public LookupReply {
    results = List.copyOf(results);
  }

  /** The result of one query. */
  public sealed interface Result {}

  /** The query covers no chunk: the index is damaged, the node is busy, or the domain deleted. */
  @CodecTag(0)
  public record Refused() implements Result {}

  /** The encoding of {@link NodeHits}. */
  @CodecTag(1)
  public record Hits(List<Part> chunks, long nextChunk) implements Result {

    static Hits of(NodeHits<byte[]> hits) {
      return new Hits(
          hits.chunks().stream()
              .map(part -> new Part(part.chunk(), part.values(), part.next(), part.nextBytes()))
              .toList(),
          hits.nextChunk());
    }

    /** Converts each chunk's entries to values. */
    public <V> NodeHits<V> decode(Function<Part, List<V>> values) {
      return new NodeHits<>(
          chunks.stream()
              .map(
                  part ->
                      new ChunkHits<>(part.chunk, values.apply(part), part.next, part.nextBytes))
              .toList(),
          nextChunk);
    }
  }

  /** The encoding of {@link ChunkHits}. */
  public record Part(long chunk, List<byte[]> entries, long next, int nextBytes) {}

  /**
   * A page of keys or the matches of searches, as {@link dev.ringo.storage.log.Selection.Kind}
   * says.
   */
  @CodecTag(2)
  public record Keys(List<byte[]> frames, boolean hasMore) implements Result {
    public ReadReply toReply() {
      return new ReadReply(0, ReadStatus.OK, frames, hasMore ? 1 : 0, 0, 0);
    }
  }
}
