package dev.ringo.storage.index;

import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;

/** The items of several sorted sources in their common order, each once. */
public final class MergedKeys<T> implements Iterator<T> {

  private static final class Source<T> {
    private final Iterator<T> remaining;
    private T key;

    Source(Iterator<T> remaining) {
      this.remaining = remaining;
      this.key = remaining.next();
    }
  }

  private final Comparator<T> order;
  private final PriorityQueue<Source<T>> sources;

  public MergedKeys(List<Iterator<T>> sorted, Comparator<T> order) {
    this.order = order;
    this.sources = new PriorityQueue<>((one, other) -> order.compare(one.key, other.key));
    sorted.stream().filter(Iterator::hasNext).map(Source::new).forEach(sources::add);
  }

  @Override
  public boolean hasNext() {
    return !sources.isEmpty();
  }

  @Override
  public T next() {
    T key = sources.element().key;
    do {
      Source<T> source = sources.remove();
      if (source.remaining.hasNext()) {
        source.key = source.remaining.next();
        sources.add(source);
      }
    } while (!sources.isEmpty() && order.compare(sources.element().key, key) == 0);
    return key;
  }
}
