package dev.ringo.entity;

/**
 * The work that a node has done since its start to have its replicas reconciled.
 *
 * @param examined how often a replica was examined
 * @param woken how often a chunk entered the window of chunks that are reported to their owners
 * @param queued the number of chunks that are in that window now, or wait for it
 */
public record ReconcileStats(long examined, long woken, int queued) {}
