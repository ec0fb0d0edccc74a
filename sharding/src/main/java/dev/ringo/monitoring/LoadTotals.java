package dev.ringo.monitoring;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts since the start of a node. Thread-safe.
 *
 * @param puts values that were stored through this node
 * @param gets answered through this node
 * @param errors valid puts and gets that failed
 * @param bytesIn of the keys and values that were stored
 * @param bytesOut of the values that were found
 * @param takeovers how often this node became the owner of a chunk
 */
public record LoadTotals(
    LongAdder puts,
    LongAdder gets,
    LongAdder errors,
    LongAdder bytesIn,
    LongAdder bytesOut,
    LongAdder takeovers) {

  public LoadTotals() {
    this(
        new LongAdder(),
        new LongAdder(),
        new LongAdder(),
        new LongAdder(),
        new LongAdder(),
        new LongAdder());
  }
}
