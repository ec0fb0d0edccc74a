package dev.ringo.monitoring;

/** The resolutions at which requests are counted. */
public enum LoadSpan {
  /** Spans of 5 seconds, for the last 5 minutes. */
  SHORT(5, 60),
  /** Spans of 30 seconds, for the last hour. */
  LONG(30, 120);

  private final int seconds;
  private final int retained;

  LoadSpan(int seconds, int retained) {
    this.seconds = seconds;
    this.retained = retained;
  }

  public int seconds() {
    return seconds;
  }

  /** Returns the number of past spans that are retained. */
  public int retained() {
    return retained;
  }
}
