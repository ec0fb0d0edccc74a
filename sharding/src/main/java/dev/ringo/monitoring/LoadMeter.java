package dev.ringo.monitoring;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import dev.ringo.extension.PermanentActor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Counts the puts and gets that this node received from clients in the last hour, at both
 * resolutions of {@link LoadSpan}. Never blocks; the counts take 1.1 MiB at most.
 */
public final class LoadMeter {

  private final LongSupplier millis;
  private final LoadHistory recent = new LoadHistory(LoadSpan.SHORT);
  private final LoadHistory hour = new LoadHistory(LoadSpan.LONG);
  private final LoadTotals totals = new LoadTotals();

  /**
   * Creates an empty meter.
   *
   * @param millis the clock, in milliseconds since the epoch
   */
  LoadMeter(LongSupplier millis) {
    this.millis = millis;
  }

  public static LoadMeter start(ActorSystem<?> system) {
    LoadMeter meter = new LoadMeter(System::currentTimeMillis);
    PermanentActor.start(system, LoadHost.create(meter), LoadHost.NAME, Props.empty());
    return meter;
  }

  public LoadTotals totals() {
    return totals;
  }

  /**
   * Counts a value that was stored.
   *
   * @param nanos the latency
   * @param bytes of key and value
   */
  public void put(long nanos, long bytes) {
    totals.puts().increment();
    totals.bytesIn().add(bytes);
    count(
        bucket -> {
          LoadBucket.count(bucket.puts, nanos);
          bucket.bytesIn.add(bytes);
        });
  }

  /**
   * Counts a successful get, including one that found no values.
   *
   * @param nanos the latency
   * @param bytes size of the first page
   */
  public void get(long nanos, long bytes) {
    totals.gets().increment();
    totals.bytesOut().add(bytes);
    count(
        bucket -> {
          LoadBucket.count(bucket.gets, nanos);
          bucket.bytesOut.add(bytes);
        });
  }

  /** Counts the bytes of a subsequent page of a get. */
  public void addBytesOut(long bytes) {
    totals.bytesOut().add(bytes);
    count(bucket -> bucket.bytesOut.add(bytes));
  }

  /** Counts a put or a get that was valid and failed. */
  public void error() {
    totals.errors().increment();
    count(bucket -> bucket.errors.increment());
  }

  private void count(Consumer<LoadBucket> request) {
    long now = millis.getAsLong();
    request.accept(recent.at(now));
    request.accept(hour.at(now));
  }

  /**
   * Returns the last completed spans, the oldest first.
   *
   * @param spans from 1 to {@link LoadSpan#retained}
   */
  LoadReport report(LoadSpan span, int spans) {
    return (span == LoadSpan.SHORT ? recent : hour).report(spans, millis.getAsLong());
  }
}
