package dev.ringo.model;

/**
 * The state of an idle domain, for a reader that wants to know whether anything is new.
 *
 * @param next no entry at or after this position was acknowledged before the request began. It is
 *     for comparison only: the entries before it may not all be acknowledged yet
 */
public record DomainEnd(ScanCursor next, PolicyResult.Found retention) {}
