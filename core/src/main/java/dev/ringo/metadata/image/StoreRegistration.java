package dev.ringo.metadata.image;

import dev.ringo.membership.StoreId;

/**
 * A store that belongs to the cluster, whether it is running or not.
 *
 * @param voter the identity under which it votes if it is chosen
 * @param offset the log offset at which it last registered
 */
public record StoreRegistration(
    StoreId store, StoreLocation location, VoterProgress voter, long offset) {}
