package dev.ringo.http.exchange;

import dev.ringo.model.ValueLimits;

/**
 * The memory budgets of a gateway.
 *
 * @param uploads for values from their arrival to the reply
 * @param replies for values on their way to clients
 * @param blocks for the blocks of large values on their way to clients
 * @param watches for idle watches
 */
public record Budgets(
    ByteBudget uploads, ByteBudget replies, ByteBudget blocks, ByteBudget watches) {

  /** Returns a token's views of these budgets. Each upload of one value fits. */
  public Budgets shareOf(String token) {
    return new Budgets(
        uploads.shareOf(token, ValueLimits.MAX_INLINE),
        replies.shareOf(token, 0),
        blocks.shareOf(token, 0),
        watches.shareOf(token, 0));
  }
}
