package dev.ringo.testkit.harness;

import javax.net.ssl.SSLContext;

/**
 * The credentials with which a client uses encrypted nodes.
 *
 * @param trust the SSL context that trusts the nodes' certificate authority
 * @param token the administrator's token
 */
public record Access(SSLContext trust, String token) {

  /** Returns the value of the header {@code Authorization}. */
  public String authorization() {
    return "Bearer " + token;
  }
}
