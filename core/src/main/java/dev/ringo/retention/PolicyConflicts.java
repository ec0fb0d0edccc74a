package dev.ringo.retention;

import dev.ringo.retention.RetentionPolicy.Register;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Resolves concurrent changes of a {@link RetentionPolicy}, as on two sides of a network partition,
 * in favor of the data. A change replaces only the values that it has seen, and of concurrent
 * values the strictest applies. Likewise, a lock, a hold or a creation <em>pins</em> a domain, and
 * a deletion applies only if it has seen and revoked all pins.
 */
public record PolicyConflicts(RetentionPolicy policy) {

  private static final String PIN = "pin";

  /** A pin that also stands for unlimited retention, which a new domain has by default. */
  private static final String CREATED = "created";

  /** Prefix of the registers of pins that take effect only when they are confirmed. */
  private static final String PROPOSED = "proposed ";

  private ObservedWrites writes(String rule) {
    return ObservedWrites.of(policy, rule);
  }

  /** Returns the value of a rule that can be weakened. */
  long strictest(String rule, Register last) {
    ObservedWrites writes = writes(rule);
    if (last.version() > writes.last()) {
      // The rule was set by RetentionPolicy.with, which records no writer.
      return last.value();
    }
    boolean isUnlimited =
        PolicyChange.LIMITS.contains(rule)
            && (writes(CREATED).isLive() || writes.liveValues().anyMatch(limit -> limit == 0));
    return isUnlimited ? 0 : writes.liveValues().max().orElse(last.value());
  }

  /** Applies a user's changes on a node. */
  public RetentionPolicy change(List<PolicyChange> changes, NodeId node) {
    RetentionPolicy before = policy;
    List<PolicyChange> all = changes;
    boolean endsDefault =
        writes(CREATED).isLive() && changes.stream().anyMatch(PolicyChange::setsLimit);
    if (endsDefault) {
      before = policy.merge(writes(CREATED).revocation());
      all = Stream.concat(currentLimits().stream(), changes.stream()).toList();
    }
    RetentionPolicy changed = before.with(all);
    RetentionPolicy after = changed;
    for (Map.Entry<String, Register> rule : changed.registers().entrySet()) {
      Register now = rule.getValue();
      if (!now.equals(before.register(rule.getKey())) && PolicyChange.canWeaken(rule.getKey())) {
        after = after.merge(writes(rule.getKey()).write(node, now.version(), now.value()));
      }
    }
    if (changes.stream().anyMatch(PolicyChange::protectsReplicas)) {
      after = new ReplicaCount(after).retain(node);
    }
    boolean protects = changes.stream().anyMatch(PolicyChange::protects);
    return endsDefault || protects ? after.merge(writes(PIN).raiseFlag(node)) : after;
  }

  private List<PolicyChange> currentLimits() {
    return PolicyChange.LIMITS.stream()
        .map(rule -> new PolicyChange(rule, policy.value(rule)))
        .toList();
  }

  /** Protects a new domain or table from what absent nodes do to another one of its name. */
  public RetentionPolicy created(NodeId node, long creation) {
    RetentionPolicy flagged =
        policy.merge(writes(CREATED).write(node, writes(CREATED).last() + 1, creation));
    return currentLimits().stream().allMatch(limit -> limit.value() == 0)
        ? flagged
        : flagged.conflicts().change(currentLimits(), node);
  }

  /** Whether all retention limits belong to another domain of the same name. */
  boolean overridesLimits() {
    return writes(CREATED).isLive() && currentLimits().stream().allMatch(it -> it.value() == 0);
  }

  /** Adds a pin, which revokes each deletion that has not seen it. */
  public RetentionPolicy pin(NodeId node) {
    return policy.merge(writes(PIN).raiseFlag(node));
  }

  /** Returns the highest number of a confirmed pin. A new pin has a higher one. */
  long lastPin() {
    return writes(PIN).last();
  }

  public boolean isPinned() {
    return writes(PIN).isLive() || writes(CREATED).isLive();
  }

  public boolean wasEverPinned() {
    return writes(PIN).last() + writes(CREATED).last() > 0 || hasUnconfirmedPins();
  }

  /**
   * Applies a change, but only proposes its pins. They may be {@link #confirm confirmed} once a
   * majority has stored the result, so that every later deletion in that cluster sees them.
   */
  public RetentionPolicy propose(UnaryOperator<RetentionPolicy> change) {
    List<String> pins = List.of(writes(PIN).prefix(), writes(CREATED).prefix());
    SortedMap<String, Register> changed = new TreeMap<>();
    for (Map.Entry<String, Register> rule : change.apply(confirm()).registers().entrySet()) {
      String name = rule.getKey();
      if (!rule.getValue().equals(policy.register(name))) {
        boolean isPin = pins.stream().anyMatch(name::startsWith);
        changed.put(isPin ? PROPOSED + name : name, rule.getValue());
      }
    }
    return policy.merge(new RetentionPolicy(changed));
  }

  /** Puts the proposed pins into effect, except those that a deletion has revoked. */
  public RetentionPolicy confirm() {
    return policy.activated(PROPOSED);
  }

  public boolean hasUnconfirmedPins() {
    return !confirm().equals(policy);
  }

  /** Revokes the known pins, including proposed ones, before a deletion. */
  public RetentionPolicy unpin() {
    PolicyConflicts all = confirm().conflicts();
    return policy.merge(all.writes(PIN).revocation()).merge(all.writes(CREATED).revocation());
  }
}
