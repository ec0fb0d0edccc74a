package dev.ringo.cluster;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.ActorContext;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.UniqueAddress;
import dev.ringo.membership.MembershipVote.Decided;
import dev.ringo.membership.MembershipVote.Message;
import dev.ringo.membership.StoreId;
import dev.ringo.rpc.ControlMessage;
import dev.ringo.rpc.DataTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Communicates with the voters of other processes, including those outside this cluster. This lets
 * two sides that removed each other, for example because a firewall refused connections, find each
 * other again. Not thread-safe.
 */
final class OtherClusters {

  /** The last decision, for a store outside this cluster. */
  record Greeting(UniqueAddress from, Decided announcement) implements ControlMessage {}

  /** A process accepts connections at the address of a former member. */
  record Found(Address address) {}

  private static final int CONNECT_MILLIS = 500;

  /** Maximum number of addresses probed per round. */
  private static final int MAX_PROBES = 4;

  private final ActorContext<Object> context;
  private final Cluster cluster;
  private final StoreMembers members;
  private final VoteStorage storage;
  private final DataTransport transport;

  /** Addresses of processes outside this cluster that have greeted this one. */
  private final Map<StoreId, Address> outside = new HashMap<>();

  private int probeCursor;

  OtherClusters(
      ActorContext<Object> context, Cluster cluster, StoreMembers members, VoteStorage storage) {
    this.context = context;
    this.cluster = cluster;
    this.members = members;
    this.storage = storage;
    this.transport = DataTransport.get(context.getSystem());
  }

  void joined(StoreId store, Member member) {
    // The transport must reach the process after its removal, too.
    transport.learn(member.uniqueAddress());
    storage.addMember(store.node());
    // The old process of a store may still be a member while a new one greets.
    if (!members.isUnreachable(member)) {
      outside.remove(store);
    }
  }

  void greetedBy(StoreId store, Address process) {
    outside.put(store, process);
  }

  /** Returns the stores whose last process is not a member. */
  Set<StoreId> outside() {
    return outside.keySet();
  }

  /** Sends a message to a store, or the last decision if the store is outside this cluster. */
  void send(StoreId to, Message message, Decided announcement) {
    if (outside.containsKey(to)) {
      greet(outside.get(to), announcement);
    } else {
      members.lastOf(to).ifPresent(member -> send(member, message));
    }
  }

  private void send(Member to, Message message) {
    ActorRef<Message> voter = voterAt(to.address());
    if (members.contains(to.uniqueAddress())) {
      voter.tell(message);
    } else {
      transport.tellFormer(to.uniqueAddress().longUid(), voter, message);
    }
  }

  private <T> ActorRef<T> voterAt(Address address) {
    return ActorRefResolver.get(context.getSystem())
        .resolveActorRef(address + "/system/" + VotedDowning.VOTER);
  }

  /** Sends the last decision to the store at an address. */
  void greet(Address other, Decided announcement) {
    voterAt(other).tell(new Greeting(cluster.selfUniqueAddress(), announcement));
  }

  /** Sends the last decision to all stores that may not know it. */
  void announce(Decided announcement) {
    Set<Address> present =
        members
            .all()
            .filter(member -> StoreMembers.voterOf(member).isPresent())
            .map(Member::address)
            .collect(Collectors.toSet());
    storage.addAddresses(present);
    List<Address> absent =
        storage.known().stream()
            .filter(address -> !present.contains(address))
            .sorted(Comparator.comparing(Address::toString))
            .toList();
    for (int i = 0; i < Math.min(MAX_PROBES, absent.size()); i++) {
      probe(absent.get(Math.floorMod(probeCursor++, absent.size())));
    }
    // Akka's heartbeats do not tell a member that it was removed.
    members.unreachedByGossip().forEach(member -> send(member, announcement));
  }

  /** Probes for a process with a plain connection, as Akka would log each attempt. */
  private void probe(Address address) {
    ActorRef<Object> voter = context.getSelf();
    context
        .getExecutionContext()
        .execute(
            () -> {
              try (Socket socket = new Socket()) {
                socket.connect(
                    new InetSocketAddress(
                        address.getHost().orElse(""), address.getPort().orElse(0)),
                    CONNECT_MILLIS);
                voter.tell(new Found(address));
              } catch (IOException e) {
                // The process is gone, or cannot be reached yet.
              }
            });
  }
}
