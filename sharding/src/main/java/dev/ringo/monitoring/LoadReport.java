package dev.ringo.monitoring;

import dev.ringo.rpc.ControlMessage;

/**
 * The load that one node received from clients. All arrays have one number for each {@link
 * LoadSpan}, the oldest first.
 *
 * @param end of the last span, in epoch seconds
 * @param puts values that were stored
 * @param gets that were answered
 * @param errors valid puts and gets that failed
 * @param bytesIn of the keys and values that were stored
 * @param bytesOut of the values that were found
 * @param putP50 median put latency in microseconds, 0 if there were none
 * @param putP99 p99 put latency in microseconds
 * @param getP50 median get latency (to the first page) in microseconds
 * @param getP99 p99 get latency in microseconds
 */
public record LoadReport(
    long end,
    long[] puts,
    long[] gets,
    long[] errors,
    long[] bytesIn,
    long[] bytesOut,
    long[] putP50,
    long[] putP99,
    long[] getP50,
    long[] getP99)
    implements ControlMessage {

  private static final double P50 = 50;
  private static final double P99 = 99;

  static LoadReport ofZeros(long end, int spans) {
    return new LoadReport(
        end,
        new long[spans],
        new long[spans],
        new long[spans],
        new long[spans],
        new long[spans],
        new long[spans],
        new long[spans],
        new long[spans],
        new long[spans]);
  }

  void set(int i, LoadBucket bucket) {
    puts[i] = bucket.puts.getTotalCount();
    gets[i] = bucket.gets.getTotalCount();
    errors[i] = bucket.errors.sum();
    bytesIn[i] = bucket.bytesIn.sum();
    bytesOut[i] = bucket.bytesOut.sum();
    putP50[i] = bucket.puts.getValueAtPercentile(P50);
    putP99[i] = bucket.puts.getValueAtPercentile(P99);
    getP50[i] = bucket.gets.getValueAtPercentile(P50);
    getP99[i] = bucket.gets.getValueAtPercentile(P99);
  }
}
