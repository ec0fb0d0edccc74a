package dev.ringo.rpc;

/** The reply to a numbered request. */
public interface Reply {

  /** Returns the number of the request. */
  long request();
}
