package dev.ringo.rpc;

/** A reply that is correlated with its request by id. */
public interface Reply {

  /** Returns the request id. */
  long request();
}
