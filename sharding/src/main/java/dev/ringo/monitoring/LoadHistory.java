package dev.ringo.monitoring;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;

/** Request counts of the most recent intervals of one length. Thread-safe and non-blocking. */
final class LoadHistory {

  private final LoadSpan span;

  /** The counts by the number of the span: completed spans, a spare one, and the current one. */
  private final AtomicReferenceArray<LoadBucket> buckets;

  LoadHistory(LoadSpan span) {
    this.span = span;
    this.buckets = new AtomicReferenceArray<>(span.retained() + 2);
  }

  private long numberAt(long millis) {
    return Math.floorDiv(millis, TimeUnit.SECONDS.toMillis(span.seconds()));
  }

  private int slotOf(long number) {
    return Math.floorMod(number, buckets.length());
  }

  LoadBucket at(long millis) {
    long number = numberAt(millis);
    int slot = slotOf(number);
    LoadBucket found = buckets.get(slot);
    if (found != null && found.number == number) {
      return found;
    }
    LoadBucket fresh = new LoadBucket(number);
    return buckets.compareAndSet(slot, found, fresh) ? fresh : buckets.get(slot);
  }

  /** Returns the last completed spans, the oldest first. */
  LoadReport report(int spans, long millis) {
    long end = numberAt(millis);
    LoadReport report = LoadReport.ofZeros(end * span.seconds(), spans);
    for (int i = 0; i < spans; i++) {
      long number = end - spans + i;
      LoadBucket bucket = buckets.get(slotOf(number));
      if (bucket != null && bucket.number == number) {
        report.set(i, bucket);
      }
    }
    return report;
  }
}
