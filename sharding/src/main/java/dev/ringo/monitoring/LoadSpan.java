package dev.ringo.monitoring;

/** The spans of time in which requests are counted. */
public enum LoadSpan {
  /** Spans of 5 seconds, for the last 5 minutes. */
  SHORT(5, 60),
  /** Spans of 30 seconds, for the last hour. */
  LONG(30, 120);

  private final int seconds;
  private final int most;

  LoadSpan(int seconds, int most) {
    this.seconds = seconds;
    this.most = most;
  }

  public int seconds() {
    return seconds;
  }

  /** Returns the number of past spans that are known. */
  public int most() {
    return most;
  }
}
