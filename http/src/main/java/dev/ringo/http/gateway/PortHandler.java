package dev.ringo.http.gateway;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import java.util.concurrent.CompletionStage;

/** The protocol of a port. */
interface PortHandler {

  /** What a request may do to its connection. */
  interface Client {
    /**
     * Counts the connection towards the share of an authenticated token. Returns false if the node
     * has no room for it.
     */
    boolean admit(String token);

    /** Charges the connection for memory that no other budget counts, until the reply. */
    void hold(int bytes);

    /** Whether the connection is open, and another token has more requests in flight. */
    boolean hasSmallerShare();

    /** Closes the connection after the reply, and starts none of its later requests. */
    void closeAfterReply();
  }

  /**
   * Handles a request. Never throws, and the returned stage never fails.
   *
   * @param framed has the body, but only a substitute for the head
   */
  CompletionStage<HttpResponse> handle(RawHead head, HttpRequest framed, Client client);

  /** See {@link RawHead#substitute}. */
  boolean confirmsEmptyBodies();
}
