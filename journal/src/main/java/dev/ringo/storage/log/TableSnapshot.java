package dev.ringo.storage.log;

import dev.ringo.replication.ReplicaLog;

/** The whole state of a table partition's replica, which replaces all events before it. */
public record TableSnapshot(ReplicaLog.Snapshot log, TableLog.Content entries) {}
