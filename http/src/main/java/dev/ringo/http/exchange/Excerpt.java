package dev.ringo.http.exchange;

/** Shortens texts that quote a client, so that it cannot inflate replies and logs. */
public final class Excerpt {

  private static final int MAX_MESSAGE_CHARS = 1000;
  private static final String GAP = "...";

  private Excerpt() {}

  /** Cuts the middle out of a long error message. Its end often says what to do. */
  public static String ofMessage(String message) {
    return of(message, MAX_MESSAGE_CHARS);
  }

  /** Returns a text of at most {@code maxChars} unchanged, or else its beginning and its end. */
  public static String of(String text, int maxChars) {
    if (text.length() <= maxChars) {
      return text;
    }
    int end = text.offsetByCodePoints(0, maxChars / 8);
    int start = text.offsetByCodePoints(text.length(), -maxChars / 8);
    return text.substring(0, end) + GAP + text.substring(start);
  }
}
