package dev.ringo.http.exchange;

import java.time.Duration;

/**
 * Limits for request bodies.
 *
 * @param drain maximum bytes of a rejected body that are still read
 * @param timeout maximum wait for the next bytes of a body
 */
public record BodyLimits(long drain, Duration timeout) {}
