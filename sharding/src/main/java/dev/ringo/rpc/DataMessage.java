package dev.ringo.rpc;

/**
 * A message between nodes that carries entries or is sent for each of them. Written by {@code
 * DataSerializer}.
 */
public interface DataMessage {}
