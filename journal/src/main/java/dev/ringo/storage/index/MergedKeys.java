package dev.ringo.storage.index;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.PriorityQueue;

/** The keys of several sorted sources in the order of their unsigned bytes, each once. */
public final class MergedKeys implements Iterator<byte[]> {

  private static final class Source {
    private final Iterator<byte[]> remaining;
    private byte[] key;

    Source(Iterator<byte[]> remaining) {
      this.remaining = remaining;
      this.key = remaining.next();
    }
  }

  private final PriorityQueue<Source> sources =
      new PriorityQueue<>((one, other) -> Arrays.compareUnsigned(one.key, other.key));

  public MergedKeys(List<Iterator<byte[]>> sorted) {
    sorted.stream().filter(Iterator::hasNext).map(Source::new).forEach(sources::add);
  }

  @Override
  public boolean hasNext() {
    return !sources.isEmpty();
  }

  @Override
  public byte[] next() {
    if (sources.isEmpty()) {
      throw new NoSuchElementException();
    }
    byte[] key = sources.element().key;
    do {
      Source source = sources.remove();
      if (source.remaining.hasNext()) {
        source.key = source.remaining.next();
        sources.add(source);
      }
    } while (!sources.isEmpty() && Arrays.equals(sources.element().key, key));
    return key;
  }
}
