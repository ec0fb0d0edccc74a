package dev.ringo.format;

/**
 * A hole is an entry that is intact except for its inline value. A replica is copied with the holes
 * that no reachable replica can fill, like a placement group of Ceph with its unfound objects.
 *
 * <p>In transit, the flag {@link Frame#HOLE} tells a hole from an entry that was damaged on its
 * way. Files do not have the flag, so every reader finds a value with a wrong CRC.
 */
public final class Hole {
  private Hole() {}

  /** Whether a frame has a user's inline value. Needs only its header. */
  public static boolean isPossibleIn(Frame frame) {
    return !frame.has(Frame.SKIP | Frame.EXTERNAL);
  }

  /** Whether one of some entries has the flag. */
  public static boolean isMarkedIn(byte[] entries) {
    return nextMarked(entries, 0) < entries.length;
  }

  /** Returns entries as they are stored, without the flag. */
  public static byte[] unmarked(byte[] entries) {
    if (!isMarkedIn(entries)) {
      return entries;
    }
    byte[] stored = entries.clone();
    for (int at = nextMarked(stored, 0); at < stored.length; at = nextMarked(stored, at)) {
      new Frame(stored, at).toggle(Frame.HOLE);
    }
    return stored;
  }

  private static int nextMarked(byte[] entries, int from) {
    for (int at = from;
        at <= entries.length - Frame.OVERHEAD;
        at += new Frame(entries, at).length()) {
      if (new Frame(entries, at).has(Frame.HOLE)) {
        return at;
      }
    }
    return entries.length;
  }
}
