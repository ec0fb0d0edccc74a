package dev.ringo.testkit.history;

import java.util.List;

/**
 * The result of a search for an order of operations that explains their answers.
 *
 * @param reason the limit at which the search was abandoned; empty if it was not
 * @param order the order that explains the most answers. Operations without an answer that are not
 *     in it never took effect.
 * @param next the other operations that could come next if their answers were right there
 */
public record Verdict<I, O>(
    Result result, String reason, List<Operation<I, O>> order, List<Operation<I, O>> next) {

  public enum Result {
    LINEARIZABLE,
    NOT_LINEARIZABLE,
    UNDECIDED
  }
}
