package dev.ringo.replica.store;

/**
 * The hash over a replica's log at the end of a scrub. Replicas with the same log have the same
 * hash.
 *
 * @param seconds time of the scrub, in epoch seconds
 * @param last last index of the log at that time
 * @param hash 128 bits, in hex
 */
public record TreeRoot(long seconds, long last, String hash) {}
