package dev.ringo.retention;

import dev.ringo.membership.StoreId;
import dev.ringo.ring.NodeId;
import java.util.List;

/**
 * The rules of a policy that keep puts out of a bucket between a check and the removal that relies
 * on it. The owner of the open chunk enforces them.
 *
 * <p>A deletion <em>closes</em> the fence to all puts. Only a {@linkplain PolicyConflicts pin} that
 * the deletion has not seen opens it again, and that pin also revokes the deletion. So a deletion
 * that is delayed for any time cannot remove a later put.
 */
public record WriteFence(RetentionPolicy policy) {
  static final String PREFIX = "fence ";

  /** The lowest number of a pin that opens the fence. */
  private static final String UNTIL_PIN = PREFIX + "until pin";

  private static final String UP_TO_SECOND = PREFIX + "up to second";

  /** Returns the change that makes new entries take ids after an epoch second. */
  public static PolicyChange refuseIdsUpTo(long second) {
    return new PolicyChange(UP_TO_SECOND, second);
  }

  /** Returns the epoch second up to which the ids of new entries are refused; -1 if none is. */
  public long refusedUpTo() {
    long second = policy.value(UP_TO_SECOND);
    return second == 0 ? -1 : second;
  }

  /** Closes the fence for a deletion, which may revoke only the pins of the returned policy. */
  public RetentionPolicy close() {
    long next = policy.conflicts().confirm().conflicts().lastPin() + 1;
    return policy.with(List.of(new PolicyChange(UNTIL_PIN, next)));
  }

  /** Like {@link #close}, for a deletion that cannot see the objects of some absent stores. */
  public RetentionPolicy closeWithout(List<StoreId> stores) {
    RetentionPolicy closed = close();
    return closed.with(
        stores.stream()
            .map(store -> new PolicyChange(without(store), closed.value(UNTIL_PIN)))
            .toList());
  }

  /**
   * Whether the fence was {@linkplain #closeWithout closed without} a store, and not opened since.
   */
  public boolean hasMissed(StoreId store) {
    return policy.value(without(store)) > policy.conflicts().lastPin();
  }

  private static String without(StoreId store) {
    return PREFIX + "without " + store.node() + " " + store.store();
  }

  /** Opens the fence with a pin of a node. */
  public RetentionPolicy open(NodeId node) {
    return policy.conflicts().pin(node);
  }

  public boolean isClosed() {
    return wasEverClosed() && !hasOpenedIn(policy);
  }

  public boolean wasEverClosed() {
    return policy.value(UNTIL_PIN) > 0;
  }

  /** Whether a later policy has opened this fence, even if it has closed it again. */
  public boolean hasOpenedIn(RetentionPolicy later) {
    return later.conflicts().lastPin() >= policy.value(UNTIL_PIN);
  }
}
