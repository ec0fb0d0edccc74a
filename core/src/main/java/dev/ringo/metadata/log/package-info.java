/**
 * The protocol by which all members follow the metadata log, append to it and choose its voters.
 * Deterministic.
 */
package dev.ringo.metadata.log;
