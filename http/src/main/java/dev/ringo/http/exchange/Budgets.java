package dev.ringo.http.exchange;

/**
 * The memory budgets of a gateway.
 *
 * @param uploads for values from their arrival to the reply
 * @param replies for values on their way to clients
 * @param blocks for the blocks of large values on their way to clients
 * @param watches for idle watches
 */
public record Budgets(
    ByteBudget uploads, ByteBudget replies, ByteBudget blocks, ByteBudget watches) {}
