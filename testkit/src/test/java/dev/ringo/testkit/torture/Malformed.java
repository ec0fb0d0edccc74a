package dev.ringo.testkit.torture;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A malformed request, byte by byte.
 *
 * @param description a description of the defect
 * @param pieces sent one by one, with pauses between them
 * @param ending the sender's action after the last piece
 * @param allowed the acceptable responses
 */
record Malformed(String description, List<byte[]> pieces, Ending ending, Allowed allowed) {

  /** The action of a sender after the last piece. */
  enum Ending {
    /** Waits for the reply. */
    STAY,
    /** Closes the connection in one direction, and waits for the reply. */
    HALF_CLOSE,
    /** Closes the connection without reading the reply. */
    LEAVE,
    /** Resets the connection. */
    RESET
  }

  /** The acceptable responses. Closing the connection is always acceptable. */
  enum Allowed {
    /** A status 4xx. */
    REFUSAL,
    /** A status 4xx, or the reply to a batch that reports a failure. */
    BROKEN_BATCH,
    /** Any status but 5xx, as the request may be valid by chance. */
    ANSWER
  }

  static Malformed of(String description, String request) {
    return new Malformed(description, List.of(latin1(request)), Ending.STAY, Allowed.REFUSAL);
  }

  static byte[] latin1(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  Malformed allowing(Allowed other) {
    return new Malformed(description, pieces, ending, other);
  }

  Malformed then(Ending other) {
    return new Malformed(description, pieces, other, allowed);
  }

  /** Returns the mistake, and the beginning of the request. */
  @Override
  public String toString() {
    String first = new String(pieces.get(0), StandardCharsets.ISO_8859_1);
    String begin = first.substring(0, Math.min(200, first.length()));
    String quoted = begin.replace("\r", "\\r").replace("\n", "\\n");
    return description + " (" + ending + ", " + allowed + "): " + quoted;
  }
}
