package dev.ringo.storage.log;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;

/**
 * A persistent append-only list. The first append to a list shares its backing array; a second
 * append to the same list copies it. One thread appends; any thread may read.
 */
final class GrowingList<T> extends AbstractList<T> {

  private static final int MIN_CAPACITY = 16;

  /** An array that lists share. Each list reads only the slots in its own range. */
  private static final class Slots {
    private final Object[] items;
    private int used;

    Slots(Object[] items, int used) {
      this.items = items;
      this.used = used;
    }
  }

  private final Slots slots;
  private final int from;
  private final int to;

  GrowingList(List<T> items) {
    this(new Slots(items.toArray(), items.size()), 0, items.size());
  }

  private GrowingList(Slots slots, int from, int to) {
    this.slots = slots;
    this.from = from;
    this.to = to;
  }

  GrowingList<T> plus(T item) {
    if (slots.used != to || to == slots.items.length) {
      Object[] larger = Arrays.copyOf(toArray(), Math.max(MIN_CAPACITY, 2 * size()));
      return new GrowingList<T>(new Slots(larger, size()), 0, size()).plus(item);
    }
    slots.items[to] = item;
    slots.used = to + 1;
    return new GrowingList<>(slots, from, to + 1);
  }

  /** Returns the items from {@code first}, inclusive, to {@code end}, exclusive. */
  GrowingList<T> between(int first, int end) {
    return new GrowingList<>(slots, from + first, from + end);
  }

  @Override
  public Object[] toArray() {
    return Arrays.copyOfRange(slots.items, from, to);
  }

  @Override
  @SuppressWarnings("unchecked")
  public T get(int index) {
    return (T) slots.items[from + index];
  }

  @Override
  public int size() {
    return to - from;
  }
}
