package dev.ringo.replica.read;

import akka.actor.typed.ActorRef;
import dev.ringo.format.CodecTag;
import dev.ringo.format.Metadata;
import dev.ringo.format.TimeSpan;
import dev.ringo.lookup.ChunkRange;
import dev.ringo.lookup.ChunkSet;
import dev.ringo.lookup.ValueSearch;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.Selection;
import java.util.List;

/**
 * A batch of queries to a node's {@link dev.ringo.replica.index.SealedKeyIndex}. The node answers
 * all of them from one view of the domain.
 *
 * @param knownVersion the version of the node's coverage that the caller has; 0 if it has none
 * @param request returned with the reply
 */
public record LookupRequest(
    DomainName domain,
    long knownVersion,
    List<Query> queries,
    long request,
    ActorRef<LookupReply> replyTo)
    implements ReplicaReader.Command {

  public LookupRequest {
    queries = List.copyOf(queries);
  }

  /** One search of the index. */
  public sealed interface Query {

    /** Returns the approximate size limit of the result, in bytes. */
    int maxBytes();

    /** Returns a size that neither the query nor its result exceeds, in bytes. */
    default int messageBytes() {
      return maxBytes();
    }

    /** Returns the query for the caller's own node, where no message limits the result. */
    default Query local() {
      return this;
    }

    /** Runs the search, which may block. */
    LookupReply.Result execute(IndexedDomain domain);
  }

  /** Asks for a key's entries that were put within a time span. */
  @CodecTag(0)
  public record Values(byte[] key, TimeSpan times, ValueSearch search) implements Query {
    @Override
    public int maxBytes() {
      return search.maxBytes();
    }

    /** A single value is returned whatever its size, which saves a second lookup. */
    @Override
    public Query local() {
      return search.mode() == ValueSearch.Mode.ALL
          ? this
          : new Values(
              key, times, new ValueSearch(search.mode(), search.range(), Integer.MAX_VALUE));
    }

    @Override
    public LookupReply.Result execute(IndexedDomain domain) {
      return domain.values(key, times, search);
    }
  }

  /**
   * Asks for a page of keys, or for the matches of searches.
   *
   * @param live the {@link ChunkSet#bounds} of the chunks that have not expired for the caller
   */
  @CodecTag(1)
  public record Keys(Selection selection, long[] live, int maxKeys, int maxBytes) implements Query {
    /** The last head may exceed the limit. */
    @Override
    public int messageBytes() {
      return maxBytes + 2 * Metadata.MAX_FRAME_BYTES;
    }

    @Override
    public LookupReply.Result execute(IndexedDomain domain) {
      return domain.keys(selection, ChunkSet.ofBounds(live), maxKeys, maxBytes);
    }
  }

  /** Asks which chunks have a key, without reading its entries. */
  @CodecTag(2)
  public record Chunks(byte[] key, ChunkRange range) implements Query {
    private static final int MAX_CHUNKS = 1024;
    private static final int BYTES_PER_CHUNK = 24;

    @Override
    public int maxBytes() {
      return MAX_CHUNKS * BYTES_PER_CHUNK;
    }

    @Override
    public LookupReply.Result execute(IndexedDomain domain) {
      return domain.chunks(key, range, MAX_CHUNKS);
    }
  }
}
