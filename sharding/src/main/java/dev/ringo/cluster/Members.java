package dev.ringo.cluster;

import akka.actor.Address;
import akka.cluster.Cluster;
import akka.cluster.Member;
import dev.ringo.ring.StoreId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Converts between the members of Akka Cluster and the terms of the metadata log. */
public final class Members {
  private Members() {}

  public static Stream<Member> of(Cluster cluster) {
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false);
  }

  /** Returns the store of a member, even a retired one. */
  public static Optional<StoreId> storeOf(Member member) {
    Set<String> roles = member.getRoles();
    return Membership.anyNodeOf(roles)
        .flatMap(node -> Membership.storeOf(roles).map(store -> new StoreId(node, store)));
  }

  public static long uidOf(Member member) {
    return member.uniqueAddress().longUid();
  }

  public static String hostPort(Address address) {
    return address.getHost().orElse("") + ":" + address.getPort().orElse(0);
  }

  /** Returns the address of the actor system at {@code HOST:PORT}. */
  public static Address addressOf(Cluster cluster, String hostPort) {
    int colon = hostPort.lastIndexOf(':');
    Address self = cluster.selfAddress();
    return new Address(
        self.protocol(),
        self.system(),
        hostPort.substring(0, colon),
        Integer.parseInt(hostPort.substring(colon + 1)));
  }

  public static Set<Long> uids(akka.cluster.typed.Cluster cluster) {
    Set<Long> uids = new HashSet<>();
    cluster.state().getMembers().forEach(member -> uids.add(uidOf(member)));
    return uids;
  }
}
