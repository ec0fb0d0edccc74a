package dev.ringo.metadata.log;

/** Identifies a request to the leader. The sequence numbers of a process increase. */
record RequestId(long process, long sequence) {}
