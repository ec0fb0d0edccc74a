package dev.ringo.retention;

import java.util.Arrays;

/**
 * Bounds the ids that the erasures from before a domain was a bucket cover. They have no {@link
 * WriteFence}, and may be committed at any later time. Times are epoch seconds.
 */
public record NativeErasures(RetentionPolicy policy) {
  static final String UP_TO = "erased up to";

  /** Keys with future timestamps share this many registers, so that few others are affected. */
  private static final int SLOTS = 256;

  /** Returns the change that must precede an erasure of a key up to a second. */
  public static PolicyChange intent(byte[] key, long upTo, long now) {
    return new PolicyChange(upTo > now ? slotOf(key) : UP_TO, upTo);
  }

  private static String slotOf(byte[] key) {
    return UP_TO + " " + Math.floorMod(Arrays.hashCode(key), SLOTS);
  }

  /** Returns the last second in which such an erasure may cover a key; 0 if there is none. */
  public long upTo(byte[] key) {
    return Math.max(policy.value(UP_TO), policy.value(slotOf(key)));
  }
}
