package dev.ringo.http.exchange;

import java.time.Duration;

/** The default timeouts of requests, and the longest timeout that a request can ask for. */
public record Timeouts(
    Duration create, Duration put, Duration get, Duration monitoring, Duration max) {}
