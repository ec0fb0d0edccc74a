package dev.ringo.node.server;

import akka.actor.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Akka's seed nodes. A node that is the first in its own list may form a cluster.
 *
 * <p>A node answers only to the host that it was started with, and keeps logging warnings about
 * attempts with another. So a seed's name and its IP address are both tried only if one has failed.
 */
final class SeedNodes {

  private static final Duration SILENCE = Duration.ofSeconds(8);

  private final Address self;
  private final List<Endpoint> join;

  /** Since when each seed's port has been open without an answer, in nanoseconds. */
  private final Map<Endpoint, Long> silentSince = new HashMap<>();

  private final Set<Endpoint> triedByAllNames = new HashSet<>();

  SeedNodes(Address self, List<Endpoint> join) {
    this.self = self;
    this.join = join;
  }

  /**
   * Adds the other name of each seed that listens but stays silent. Returns whether it added any.
   */
  boolean addAliases(Predicate<Address> hasAnswered, Predicate<Endpoint> isListening, long now) {
    boolean isAdded = false;
    for (Endpoint seed : join) {
      List<Address> names = namesOf(seed);
      if (names.size() == 1
          || isSelf(seed)
          || hasAnswered.test(names.get(0))
          || !isListening.test(seed)) {
        silentSince.remove(seed);
      } else if (now - silentSince.computeIfAbsent(seed, any -> now) >= SILENCE.toNanos()) {
        isAdded |= triedByAllNames.add(seed);
      }
    }
    return isAdded;
  }

  List<Address> addresses() {
    if (join.isEmpty()) {
      return List.of(self);
    }
    Set<Address> seeds = new LinkedHashSet<>();
    for (int i = 0; i < join.size(); i++) {
      if (!isSelf(join.get(i))) {
        List<Address> names = namesOf(join.get(i));
        seeds.addAll(triedByAllNames.contains(join.get(i)) ? names : names.subList(0, 1));
      } else if (i == 0) {
        seeds.add(self);
      }
    }
    return List.copyOf(seeds);
  }

  private boolean isSelf(Endpoint endpoint) {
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

  /**
   * Returns a node's addresses by name and by IP. The IP is first if this node has it as its host.
   */
  List<Address> namesOf(Endpoint endpoint) {
    return Stream.concat(Stream.of(endpoint.host()), ipOf(endpoint.host()).stream())
        .distinct()
        .sorted(Comparator.comparing(host -> !host.equals(endpointOf(self).host())))
        .map(host -> addressOf(self, host, endpoint.port()))
        .toList();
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
