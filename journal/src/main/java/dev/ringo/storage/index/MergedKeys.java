package dev.ringo.storage.index;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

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

  /** In descending order of their keys. The last one usually stays last, so this beats a heap. */
  private final List<Source<T>> sources = new ArrayList<>();

  public MergedKeys(List<Iterator<T>> sorted, Comparator<T> order) {
    this.order = order;

    sorted.stream().filter(Iterator::hasNext).map(Source::new).forEach(sources::add);
    sources.sort((one, other) -> order.compare(other.key, one.key));
  }

  @Override
  public boolean hasNext() {
    return !sources.isEmpty();
  }

  @Override
  public T next() {
    if (sources.isEmpty()) {
      throw new NoSuchElementException();
    }
    T key = sources.get(sources.size() - 1).key;
    do {
      advance(sources.remove(sources.size() - 1));
    } while (!sources.isEmpty() && order.compare(sources.get(sources.size() - 1).key, key) == 0);
    return key;
  }

  private void advance(Source<T> source) {
    if (source.remaining.hasNext()) {
      source.key = source.remaining.next();
      int at = sources.size();
      while (at > 0 && order.compare(sources.get(at - 1).key, source.key) < 0) {
        at--;
      }
      sources.add(at, source);
    }
  }
}
