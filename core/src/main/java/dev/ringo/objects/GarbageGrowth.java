package dev.ringo.objects;

/**
 * The last time at which the garbage of an open chunk had grown by a sixteenth. Steady growth takes
 * ever longer for that, so only a burst of deletions keeps the time recent.
 */
public record GarbageGrowth(long bytes, long atNanos) {

  public static final GarbageGrowth NONE = new GarbageGrowth(0, 0);

  public GarbageGrowth after(long garbage, long nowNanos) {
    return garbage > bytes + bytes / 16 ? new GarbageGrowth(garbage, nowNanos) : this;
  }
}
