package dev.ringo.reader;

import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The entries of a part from {@code since}, inclusive, to {@code until}, exclusive, in epoch
 * seconds.
 */
record TimedPart(Part part, long since, long until) implements Part {

  @Override
  public Stream<Entry> entries(Consumer<String> missing) {
    return part.entries(missing).filter(this::has);
  }

  private boolean has(Entry entry) {
    long second = entry.time().getEpochSecond();
    return second >= since && second < until;
  }
}
