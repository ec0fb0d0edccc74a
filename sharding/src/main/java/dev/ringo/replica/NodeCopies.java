package dev.ringo.replica;

import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/**
 * The copies of a node, with a separate view of the copies of domains, whose files are scrubbed and
 * mended. Thread-safe, if each copy is put and removed by one thread.
 */
final class NodeCopies extends ConcurrentSkipListMap<ChunkId, PublishedCopy> {

  private static final long serialVersionUID = 1L;

  private final transient NavigableMap<ChunkId, PublishedCopy> ofDomains =
      new ConcurrentSkipListMap<>();

  @Override
  public PublishedCopy put(ChunkId chunk, PublishedCopy copy) {
    if (!copy.info().isTable()) {
      ofDomains.put(chunk, copy);
    }
    return super.put(chunk, copy);
  }

  @Override
  public PublishedCopy remove(Object chunk) {
    ofDomains.remove(chunk);
    return super.remove(chunk);
  }

  /** Returns the copy that clients may read; null if there is none, or its domain is deleted. */
  PublishedCopy readable(ChunkId chunk, Predicate<DomainName> isDeleted) {
    PublishedCopy copy = get(chunk);
    return copy == null || isDeleted.test(copy.info().domain()) ? null : copy;
  }

  NavigableMap<ChunkId, PublishedCopy> ofDomains() {
    return Collections.unmodifiableNavigableMap(ofDomains);
  }
}
