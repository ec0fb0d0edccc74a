package dev.ringo.http.reply;

/** The reply of {@code /mon/ring/clock}. */
public record ClockReply(String time, String expected, boolean trusted, long delaySeconds) {}
