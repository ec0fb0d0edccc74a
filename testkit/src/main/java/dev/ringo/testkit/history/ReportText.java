package dev.ringo.testkit.history;

/** Formats values for reports. */
final class ReportText {

  private static final int MAX_LENGTH = 40;

  private ReportText() {}

  /** Returns a text in quotes, shortened if it is long, without control characters. */
  static String quoted(String text) {
    String shown = text.length() > MAX_LENGTH ? text.substring(0, MAX_LENGTH) : text;
    String printable = shown.replaceAll("[^\\x20-\\x7e]", "?");
    return shown.length() == text.length()
        ? "\"" + printable + "\""
        : "\"" + printable + "...\" (" + text.length() + " characters)";
  }
}
