package dev.ringo.rpc;

/** An infrequent message between nodes, serialized as CBOR by Jackson. */
public interface ControlMessage {}
