package dev.ringo.replication;

/**
 * The result of the read on which a conditional put is based.
 *
 * @param chunk the number of the newest chunk that the writer read
 * @param index the committed index up to which it read that chunk
 * @param isMet whether the key's values up to there allow the put. If not, the put only succeeds as
 *     the retry of one that is already stored
 */
public record PutCondition(long chunk, long index, boolean isMet) {}
