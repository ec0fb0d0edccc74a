package dev.ringo.cluster;

import akka.cluster.Member;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.ringo.ring.NodeProfile;
import dev.ringo.rpc.ControlMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The profiles of the storage nodes. Zone and capacity are cluster roles. Whether a node is
 * weighted, full or leaving is not known before it joins, so it announces that to all members.
 * Thread-safe.
 */
public final class NodeProfiles {

  public static final String ZONE = "ringo.store.zone";

  private static final String CAPACITY = "ringo.store.capacity";
  private static final String ZONE_ROLE = "zone-";
  private static final String CAPACITY_ROLE = "capacity-";

  /**
   * Announcements may be lost, or arrive before their sender is known, so they are repeated with
   * backoff.
   */
  private static final Duration MAX_REPEAT_INTERVAL = Duration.ofSeconds(10);

  /** The state of the process with an Akka uid. */
  public record Announcement(long uid, boolean isWeighted, boolean isFull, boolean isLeaving)
      implements ControlMessage {}

  private final Map<Long, Announcement> announced = new HashMap<>();
  private final long uid;
  private Set<Long> members = Set.of();
  private long changedNanos = System.nanoTime();
  private long dueNanos = changedNanos;

  public NodeProfiles(long uid) {
    this.uid = uid;
  }

  /**
   * Returns the cluster roles for a storage node's zone and capacity, which it needs besides {@link
   * Membership#roles}.
   *
   * @throws ConfigException if {@code ringo.store.zone} or {@code ringo.store.capacity} is invalid
   */
  public static Set<String> roles(Config config) {
    String zone = config.getString(ZONE);
    if (!zone.matches("[\\w.-]{0,63}")) {
      throw new ConfigException.BadValue(
          config.getValue(ZONE).origin(),
          ZONE,
          "must be up to 63 letters, digits, '.', '_' or '-'");
    }
    long capacity = config.getBytes(CAPACITY);
    if (capacity == 0 && config.getBoolean("ringo.store.on-disk")) {
      capacity = Path.of(config.getString("ringo.journal.directory")).toFile().getTotalSpace();
    }
    Set<String> roles = new HashSet<>();
    if (!zone.isEmpty()) {
      roles.add(ZONE_ROLE + zone);
    }
    if (capacity > 0) {
      roles.add(CAPACITY_ROLE + capacity);
    }
    return roles;
  }

  public synchronized NodeProfile of(Member member) {
    Set<String> roles = member.getRoles();
    Announcement state = stateOf(member.uniqueAddress().longUid());
    return new NodeProfile(
        Membership.hostOf(roles).orElse(""),
        zoneOf(member),
        Membership.valueOf(roles, CAPACITY_ROLE)
            .filter(bytes -> bytes.matches("\\d{1,18}"))
            .map(Long::parseLong)
            .orElse(0L),
        state.isWeighted(),
        state.isFull());
  }

  public static String zoneOf(Member member) {
    return Membership.valueOf(member.getRoles(), ZONE_ROLE).orElse("");
  }

  private Announcement stateOf(long process) {
    return announced.getOrDefault(process, new Announcement(process, false, false, false));
  }

  /** Returns the uids of the processes that must receive no new replicas, and hand theirs over. */
  public synchronized Set<Long> leaving() {
    return announced.values().stream()
        .filter(Announcement::isLeaving)
        .map(Announcement::uid)
        .collect(Collectors.toSet());
  }

  /** Changes this node's state, and returns whether that is news. */
  public synchronized boolean change(UnaryOperator<Announcement> change) {
    return record(change.apply(stateOf(uid)));
  }

  /** Returns whether the announcement is news. */
  public synchronized boolean record(Announcement state) {
    if (state.equals(stateOf(state.uid()))) {
      return false;
    }
    announced.put(state.uid(), state);
    if (state.uid() == uid) {
      restartBackoff();
    }
    return true;
  }

  /** Sets the uids of the members, and returns this node's announcement if it is to be sent now. */
  public synchronized Optional<Announcement> update(Set<Long> current) {
    if (!current.equals(members)) {
      members = current;
      announced.keySet().removeIf(process -> process != uid && !current.contains(process));
      restartBackoff();
    }
    long now = System.nanoTime();
    if (now - dueNanos < 0) {
      return Optional.empty();
    }
    dueNanos = now + Math.min(now - changedNanos, MAX_REPEAT_INTERVAL.toNanos());
    return Optional.ofNullable(announced.get(uid));
  }

  private void restartBackoff() {
    changedNanos = System.nanoTime();
    dueNanos = changedNanos;
  }
}
