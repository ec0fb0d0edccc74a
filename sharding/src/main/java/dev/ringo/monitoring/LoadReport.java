package dev.ringo.monitoring;

import dev.ringo.rpc.ControlMessage;

/**
 * The load that one node took from clients. All arrays have one number for each {@link LoadSpan},
 * the oldest first.
 *
 * @param end of the last span, in seconds since 1970
 * @param puts values that were stored
 * @param gets that were answered
 * @param errors valid puts and gets that failed
 * @param bytesIn of the keys and values that were stored
 * @param bytesOut of the values that were found
 * @param putP50 microseconds within which half of the puts were answered, 0 if there were none
 * @param putP99 the same for 99 of 100
 * @param getP50 the same for gets, until their first values were found
 * @param getP99 the same for 99 of 100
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

  private static final double HALF = 50;
  private static final double MOST = 99;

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
    putP50[i] = bucket.puts.getValueAtPercentile(HALF);
    putP99[i] = bucket.puts.getValueAtPercentile(MOST);
    getP50[i] = bucket.gets.getValueAtPercentile(HALF);
    getP99[i] = bucket.gets.getValueAtPercentile(MOST);
  }
}
