/**
 * A voter of the metadata log: MicroRaft as a deterministic state machine. No other package uses
 * the library.
 */
package dev.ringo.metadata.raft;
