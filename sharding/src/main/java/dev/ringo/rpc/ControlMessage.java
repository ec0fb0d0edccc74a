package dev.ringo.rpc;

/** A rare message between nodes, which Jackson writes as CBOR. */
public interface ControlMessage {}
