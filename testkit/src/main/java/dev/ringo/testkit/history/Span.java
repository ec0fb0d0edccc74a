package dev.ringo.testkit.history;

import java.util.Locale;

/**
 * The interval between an operation's invocation and its return. If the operation took effect, it
 * did so within this interval.
 *
 * @param invoked nanoseconds since the start of the history
 * @param returned nanoseconds since the start of the history, or {@link #NEVER} if the operation
 *     may take effect at any later time
 */
public record Span(long invoked, long returned) {

  public static final long NEVER = Long.MAX_VALUE;

  private static final double SECOND = 1e9;

  public Span {
    if (returned < invoked) {
      throw new IllegalArgumentException("it ends at " + returned + ", before " + invoked);
    }
  }

  /** Whether this operation had certainly ended when the other one began. */
  public boolean isBefore(Span other) {
    return returned < other.invoked;
  }

  /** Returns a text such as {@code 1.2040 s to 1.2190 s}. */
  @Override
  public String toString() {
    return returned == NEVER
        ? String.format(Locale.ROOT, "from %.4f s on", invoked / SECOND)
        : String.format(Locale.ROOT, "%.4f s to %.4f s", invoked / SECOND, returned / SECOND);
  }
}
