package dev.ringo.httpclient;

import java.net.URI;
import java.time.Duration;
import java.util.List;

/** Selects one of several gateways, and stays with it until it fails. Thread-safe. */
public final class GatewaySelector {

  private volatile List<URI> addresses;
  private volatile URI current;
  private boolean probed;

  /** Starts with the first of one or more addresses. */
  public GatewaySelector(List<URI> addresses) {
    this.addresses = addresses.stream().distinct().toList();
    current = addresses.get(0);
  }

  /** Returns the gateway for the next request. */
  public URI current() {
    return current;
  }

  /**
   * Like {@link #current}, but at first use and after a failure, skips gateways that do not accept
   * a connection. If none does, returns one anyway.
   *
   * @param connectTimeout per gateway
   */
  public synchronized URI reachable(Duration connectTimeout) {
    for (int i = 0; hasAlternatives() && !probed && i < addresses.size(); i++) {
      try {
        GatewayConnection.connect(current, connectTimeout).close();
        probed = true;
      } catch (TransportException e) {
        reportFailure(current);
      }
    }
    return current;
  }

  /** Fails over to the next gateway, unless another request has already left this one. */
  public synchronized void reportFailure(URI address) {
    if (current.equals(address)) {
      current = addresses.get((addresses.indexOf(address) + 1) % addresses.size());
      probed = false;
    }
  }

  boolean hasAlternatives() {
    return addresses.size() > 1;
  }

  /** Follows a redirect only to a known gateway, so that the token is not sent elsewhere. */
  synchronized boolean follow(String location) {
    for (URI address : addresses) {
      if (Addresses.isAt(location, address)) {
        current = address;
        return true;
      }
    }
    return false;
  }

  synchronized void update(List<URI> discovered, List<URI> configured) {
    addresses = Addresses.inOrder(current, discovered, configured);
  }
}
