package dev.ringo.testkit.simulation;

import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.log.MetadataReplica;
import dev.ringo.metadata.membership.MaxClique.BrokenLink;
import dev.ringo.metadata.membership.MembershipRule;
import dev.ringo.metadata.membership.MembershipView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An actor system in a {@link MetadataWorld}. It runs the production {@link MembershipRule} on an
 * imitation of Akka Cluster.
 */
final class ClusterProcess implements MembershipRule.Effects {
  private static final int TICK_MILLIS = 400;
  private static final long UNREACHABLE_AFTER_MILLIS = 6000;

  private final MetadataWorld world;
  private final MetadataNode node;
  private final long uid;
  private final MembershipRule rule;

  /** The other members and this one, oldest first, with the time at which each was last reached. */
  private final Map<ClusterProcess, Long> members = new LinkedHashMap<>();

  private final Set<Long> removed = new HashSet<>();
  private final Set<Long> exited = new HashSet<>();
  private List<BrokenLink<Long>> observed = List.of();
  private boolean isUp;
  private boolean isStopped;

  ClusterProcess(MetadataWorld world, MetadataNode node, long uid) {
    this.world = world;
    this.node = node;
    this.uid = uid;
    this.rule = new MembershipRule(uid, this, Duration.ofSeconds(2), Duration.ZERO);
    schedule();
  }

  void stop() {
    isStopped = true;
  }

  /** Takes a proof of an exit, which a firewall may have faked. */
  void onExit(ClusterProcess other) {
    if (members.containsKey(other)) {
      exited.add(other.uid);
    }
  }

  /** Whether the log has admitted this process, and exactly these are in its cluster. */
  boolean isInClusterOf(Set<ClusterProcess> all) {
    return members.keySet().equals(all)
        && exited.stream().allMatch(removed::contains)
        && (!node.isStore() || node.cluster().hasJoined(uid));
  }

  private void schedule() {
    world.timeline.schedule(
        TICK_MILLIS,
        () -> "membership of " + node.number,
        () -> {
          if (!isStopped) {
            node.run(this::tick);
          }
          if (!isStopped && removed.contains(uid)) {
            node.crash();
            node.start();
          }
        });
  }

  private boolean reaches(ClusterProcess other) {
    return other == this
        || (!other.isStopped
            && !other.node.isPaused()
            && world.network.areConnected(node.number, other.node.number));
  }

  private void tick(MetadataReplica replica) {
    long now = node.nowMillis();
    List<BrokenLink<Long>> links = new ArrayList<>();
    for (ClusterProcess other : List.copyOf(members.keySet())) {
      if (reaches(other)) {
        members.put(other, now);
        other.members.keySet().forEach(member -> members.putIfAbsent(member, now));
        removed.addAll(other.removed);
        links.addAll(other.observed);
      }
    }
    members.keySet().removeIf(it -> removed.contains(it.uid));
    observed =
        members.keySet().stream()
            .filter(
                it -> exited.contains(it.uid) || now - members.get(it) > UNREACHABLE_AFTER_MILLIS)
            .map(it -> new BrokenLink<>(uid, it.uid))
            .toList();
    if (!removed.contains(uid)) {
      Set<Long> stores =
          members.keySet().stream()
              .filter(it -> it.node.isStore())
              .map(it -> it.uid)
              .collect(Collectors.toSet());
      isUp |=
          !members.isEmpty()
              && members.keySet().stream().allMatch(it -> it.members.containsKey(this));
      Set<Long> joining =
          members.keySet().stream()
              .filter(it -> !it.isUp)
              .map(it -> it.uid)
              .collect(Collectors.toSet());
      rule.advance(
          node.cluster(),
          replica.status(),
          new MembershipView(
              members.keySet().stream().map(it -> it.uid).toList(), stores, joining, links, exited),
          now);
    }
    schedule();
  }

  @Override
  public void propose(ClusterRecord record) {
    node.replica().propose(record, Duration.ofSeconds(2));
  }

  @Override
  public void down(long member, String reason) {
    world.trace.log(() -> "%d downs %d: %s".formatted(node.number, member, reason));
    removed.add(member);
  }

  @Override
  public void join(List<String> addresses) {
    if (addresses.isEmpty()) {
      members.put(this, node.nowMillis());
    }
    world.nodes.stream()
        .filter(it -> addresses.contains(it.address()))
        .flatMap(it -> it.process().stream())
        .filter(it -> reaches(it) && it.members.containsKey(it))
        .findFirst()
        .ifPresent(
            seed -> {
              seed.members.put(this, node.nowMillis());
              members.putAll(seed.members);
            });
  }
}
