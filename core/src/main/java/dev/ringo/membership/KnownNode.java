package dev.ringo.membership;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Comparator;

/**
 * What the cluster remembers about a present or former store.
 *
 * @param name the node's name, as operators see it
 * @param address its last cluster address, as {@code HOST:PORT}
 * @param version the Lamport time of the last change; 0 if nothing has changed since it joined
 * @param forgottenAt the version at which an operator last forgot it; 0 if none ever did
 * @param splitAt the roster number after its last split in which both sides continued, or 0
 * @param mergedAt the last {@code splitAt} after which all its logs were merged, or 0
 */
public record KnownNode(
    @JsonProperty("store") StoreId store,
    @JsonProperty("name") String name,
    @JsonProperty("address") String address,
    @JsonProperty("state") State state,
    @JsonProperty("version") long version,
    @JsonProperty("forgottenAt") long forgottenAt,
    @JsonProperty("splitAt") long splitAt,
    @JsonProperty("mergedAt") long mergedAt,
    @JsonProperty("history") StoreHistory history) {

  /** Of two concurrent changes, the later state in this list wins. */
  public enum State {
    /** Counts for the majority, and is missing while it is absent. */
    MEMBER,
    /** Its process has exited with all its data in memory. It is missing, but cannot return. */
    DEAD,
    /** It has handed over its replicas, or a new store has taken its node id or address. */
    RETIRED,
    /** An operator has declared it lost. */
    FORGOTTEN
  }

  private static final Comparator<KnownNode> BY_AGE =
      Comparator.comparingLong(KnownNode::version)
          .thenComparing(KnownNode::state)
          .thenComparing(KnownNode::address)
          .thenComparing(KnownNode::name);

  /** Returns the record of a store that has just joined. */
  public static KnownNode joined(StoreId store, String name, String address) {
    return new KnownNode(store, name, address, State.MEMBER, 0, 0, 0, 0, StoreHistory.NONE);
  }

  KnownNode in(State next, long at) {
    long forgotten = next == State.FORGOTTEN ? at : forgottenAt;
    return new KnownNode(store, name, address, next, at, forgotten, splitAt, mergedAt, history);
  }

  KnownNode withSplit(long split, long merged) {
    return new KnownNode(store, name, address, state, version, forgottenAt, split, merged, history);
  }

  /** Whether this store may have values from a split that the serving logs lack. */
  public boolean isUnmerged() {
    return splitAt > mergedAt && (state == State.MEMBER || state == State.DEAD);
  }

  KnownNode with(StoreHistory other) {
    return new KnownNode(
        store, name, address, state, version, forgottenAt, splitAt, mergedAt, other);
  }

  KnownNode merge(KnownNode other) {
    KnownNode newer = BY_AGE.compare(this, other) >= 0 ? this : other;
    long forgotten = Math.max(forgottenAt, other.forgottenAt);
    long split = Math.max(splitAt, other.splitAt);
    long merged = Math.max(mergedAt, other.mergedAt);
    StoreHistory both = history.merge(other.history);
    return new KnownNode(
        store,
        newer.name,
        newer.address,
        newer.state,
        newer.version,
        forgotten,
        split,
        merged,
        both);
  }
}
