package dev.ringo.node.server;

import akka.actor.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Akka's seed nodes. A node that is the first in its own list may form a cluster. */
final class SeedNodes {

  private SeedNodes() {}

  static List<Address> of(Address self, List<Endpoint> join) {
    if (join.isEmpty()) {
      return List.of(self);
    }
    Set<Address> seeds = new LinkedHashSet<>();
    for (int i = 0; i < join.size(); i++) {
      if (!isSelf(join.get(i), self)) {
        seeds.addAll(namesOf(join.get(i), self));
      } else if (i == 0) {
        seeds.add(self);
      }
    }
    return List.copyOf(seeds);
  }

  private static boolean isSelf(Endpoint endpoint, Address self) {
    return isSame(endpoint, endpointOf(self));
  }

  /** Returns the address of an actor system, without Akka's brackets around IPv6. */
  static Endpoint endpointOf(Address address) {
    String host = address.getHost().orElseThrow();
    return new Endpoint(
        host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
        address.getPort().orElseThrow());
  }

  static boolean isSame(Endpoint one, Endpoint other) {
    return one.port() == other.port()
        && (one.host().equalsIgnoreCase(other.host()) || hasSameIp(one.host(), other.host()));
  }

  private static boolean hasSameIp(String host, String other) {
    Optional<String> ip = ipOf(host);
    return ip.isPresent() && ip.equals(ipOf(other));
  }

  /** Returns a node's addresses by name and by IP. The node answers only to one of them. */
  private static Set<Address> namesOf(Endpoint endpoint, Address self) {
    Set<Address> names = new LinkedHashSet<>();
    names.add(addressOf(self, endpoint.host(), endpoint.port()));
    ipOf(endpoint.host()).ifPresent(ip -> names.add(addressOf(self, ip, endpoint.port())));
    return names;
  }

  static Address addressOf(Address self, String host, int port) {
    String inBrackets = host.indexOf(':') < 0 ? host : "[" + host + "]";
    return new Address(self.protocol(), self.system(), inBrackets, port);
  }

  private static Optional<String> ipOf(String host) {
    try {
      return Optional.of(InetAddress.getByName(host).getHostAddress());
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
