package dev.ringo.retention;

/**
 * Keeps puts out of a bucket between a check and the removal that relies on it. The owner of the
 * open chunk enforces it.
 *
 * <p>A deletion closes the fence to all puts, and commits only in that same epoch. So a deletion
 * that is delayed for any time cannot remove a later put.
 *
 * @param epoch increases whenever the fence closes or opens, and is odd while it is closed
 * @param refusedUpTo the epoch second up to which the ids of new entries are refused; -1 if none is
 */
public record WriteFence(long epoch, long refusedUpTo) {
  static final WriteFence NONE = new WriteFence(0, -1);

  /** Returns the change that makes new entries take ids after an epoch second. */
  public static PolicyChange refuseIdsUpTo(long second) {
    return new PolicyChange.AdvanceFence(new WriteFence(0, second));
  }

  public boolean isClosed() {
    return epoch % 2 == 1;
  }

  /** Returns the change that closes this fence. It has no effect on a later epoch. */
  public PolicyChange close() {
    return advanceTo(isClosed() ? epoch : epoch + 1);
  }

  /** Returns the change that opens this fence. It has no effect on a later epoch. */
  public PolicyChange open() {
    return advanceTo(isClosed() ? epoch + 1 : epoch);
  }

  private PolicyChange advanceTo(long next) {
    return new PolicyChange.AdvanceFence(new WriteFence(next, refusedUpTo));
  }

  WriteFence atLeast(WriteFence other) {
    return new WriteFence(Math.max(epoch, other.epoch), Math.max(refusedUpTo, other.refusedUpTo));
  }
}
