package dev.ringo.cluster;

import akka.actor.Address;
import akka.cluster.UniqueAddress;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Tracks which stores are absent and since when. Supports one writer and many readers. */
final class Absences {

  /**
   * Maximum number of tracked absences. Beyond it all are discarded, since their replicas were
   * replaced long ago.
   */
  private static final int MAX_ABSENT = 10_000;

  private record Store(NodeId node, long id) {}

  private record Presence(UniqueAddress address, NodeName name) {}

  /** The absence of a store, with its member unless that left gracefully. */
  private record Absence(long sinceNanos, boolean dead, Optional<Presence> missing) {}

  private final Absence neverSeen = new Absence(System.nanoTime(), false, Optional.empty());
  private volatile Map<Store, Presence> present = Map.of();
  private volatile Set<NodeId> onRing = Set.of();
  private final Map<Store, Absence> absent = new ConcurrentHashMap<>();

  /** Members that an operator has forgotten, and that the cluster is about to remove. */
  private final Set<NodeName> forgotten = new HashSet<>();

  /**
   * Compares the membership with the last one.
   *
   * @param isDead whether a process is known to have exited
   * @param leaving stores that are leaving gracefully
   */
  void update(Membership membership, Predicate<UniqueAddress> isDead, Set<Long> leaving) {
    forgotten.removeIf(node -> membership.reachable().contains(node.id()));
    Map<Store, Presence> now = new HashMap<>();
    membership
        .stores()
        .forEach(
            (node, id) ->
                now.put(
                    new Store(node, id),
                    new Presence(
                        membership.addresses().get(node),
                        new NodeName(node, membership.hosts().get(node)))));
    Set<NodeId> nowOnRing = membership.ring().hosts().keySet();
    if (now.equals(present) && nowOnRing.equals(onRing)) {
      return;
    }
    present.forEach(
        (store, member) -> {
          if (!now.containsKey(store)) {
            Optional<Presence> missing =
                Optional.of(member)
                    .filter(one -> !leaving.contains(store.id()) && !forgotten.remove(one.name()));
            absent.put(
                store, new Absence(System.nanoTime(), isDead.test(member.address()), missing));
          }
        });
    // A joining node stays missing until its replicas can be read.
    now.keySet().stream().filter(store -> nowOnRing.contains(store.node())).forEach(absent::remove);
    Set<Address> addresses =
        now.entrySet().stream()
            .filter(member -> nowOnRing.contains(member.getKey().node()))
            .map(member -> member.getValue().address().address())
            .collect(Collectors.toSet());
    clearMissing(
        member ->
            nowOnRing.contains(member.name().id())
                || addresses.contains(member.address().address()));
    if (absent.size() > MAX_ABSENT) {
      absent.clear();
    }
    present = now;
    onRing = nowOnRing;
  }

  /** Returns former members that did not leave gracefully and were not replaced. */
  List<NodeName> missing() {
    return absent.values().stream()
        .flatMap(absence -> absence.missing().stream())
        .map(Presence::name)
        .distinct()
        .toList();
  }

  /** Stops counting a node as missing, even after its removal if it is still a member. */
  void forget(String node) {
    clearMissing(member -> member.name().toString().equals(node));
    present.values().stream()
        .map(Presence::name)
        .filter(name -> name.toString().equals(node))
        .forEach(forgotten::add);
  }

  private void clearMissing(Predicate<Presence> nodes) {
    absent.replaceAll(
        (store, absence) ->
            new Absence(
                absence.sinceNanos(), absence.dead(), absence.missing().filter(nodes.negate())));
  }

  Duration of(NodeId node, long id) {
    Store store = new Store(node, id);
    return present.containsKey(store)
        ? Duration.ZERO
        : Duration.ofNanos(System.nanoTime() - absent.getOrDefault(store, neverSeen).sinceNanos());
  }

  boolean isDead(NodeId node, long id) {
    return absent.getOrDefault(new Store(node, id), neverSeen).dead();
  }
}
