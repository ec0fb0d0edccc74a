package dev.ringo.model;

import dev.ringo.metadata.host.MetadataLog;
import java.util.List;

/**
 * The reason why a request failed.
 *
 * @param message names the problem and the remedy
 */
public record Failure(Reason reason, String message) {

  public static final Failure NO_REPLICA =
      new Failure(
          Reason.UNAVAILABLE,
          "a chunk is offline, because no running node has an in-sync replica of it: start the nodes"
              + " that 'ringo status' names");

  public static final Failure UNRECOVERABLE =
      new Failure(
          Reason.DAMAGED,
          "a chunk is offline, because the files of all its in-sync replicas are damaged or missing:"
              + " 'ringo status' says whether 'ringo accept-loss' can continue from what is readable, or a backup is needed");

  /** No value of a key was found, but the end of a chunk is unknown. */
  public static final Failure MAY_HAVE_VALUES =
      new Failure(
          Reason.UNAVAILABLE, "no value of the key was found, but missing nodes may have some");

  public static final Failure NO_SUCH_DOMAIN =
      new Failure(Reason.NO_SUCH_DOMAIN, "the domain does not exist: create it first");

  /** A read depends on an entry or a blob that no reachable replica can provide. */
  public static final Failure KEY_DAMAGED =
      new Failure(
          Reason.DAMAGED,
          "no reachable replica has the data intact. 'ringo status' names the damaged objects: put them again or delete them. If it names none, see 'ringo scrub --discard'");

  public static final Failure NAME_LOOKUP_TIMEOUT =
      new Failure(Reason.UNAVAILABLE, "timed out looking up the domain or table: try again");

  /**
   * The failure of a request that a member {@linkplain dev.ringo.client.RingoClient#isInMinority in
   * a minority} cannot serve.
   */
  public static final Failure NO_MAJORITY =
      new Failure(Reason.UNAVAILABLE, MetadataLog.NO_MAJORITY);

  /** Nothing is removed until {@link dev.ringo.client.RingoClient#confirmRecovery}. */
  public static final Failure REMOVAL_PAUSED =
      new Failure(Reason.UNAVAILABLE, "removal is paused: " + MetadataLog.UNCONFIRMED_RECOVERY);

  public static final Failure LOCK_END_UNKNOWN =
      new Failure(
          Reason.UNAVAILABLE,
          "cannot tell whether the domain's lock has ended: check the nodes and their clocks");

  /** The failure of a write that does not come from the domain's mirror. */
  public static final Failure STANDBY =
      new Failure(
          Reason.LOCKED,
          "this is a standby, which only its mirror writes: write to the source, or run 'ringo promote'");

  private static final int MAX_NAMES = 5;

  /**
   * Returns the failure of a request that is rejected because too many are in flight.
   *
   * @param resource the overloaded resource, such as {@code domain}
   */
  public static Failure busy(String resource) {
    return new Failure(
        Reason.BUSY, "too many requests are in flight for this " + resource + ": try again later");
  }

  /**
   * Whether the failure is transient. The request had no effect: it was rejected because of
   * overload, or because no node is known, for example before this member has joined.
   */
  public boolean isRetryable() {
    return reason == Reason.BUSY || reason == Reason.NO_NODES;
  }

  /** Whether the request was valid, so that its failure counts as an error of the cluster. */
  public boolean isError() {
    return reason != Reason.NO_SUCH_DOMAIN
        && reason != Reason.OTHER_KIND
        && reason != Reason.EXPIRED
        && reason != Reason.KEY_EXISTS
        && reason != Reason.QUOTA_EXCEEDED
        && reason != Reason.NO_SUCH_VERSION
        && reason != Reason.INVALID;
  }

  /** Adds the names of missing nodes to the failure of a read, if they may be its cause. */
  public Failure withMissing(List<String> missing) {
    boolean mayBeCause =
        reason == Reason.TIMEOUT || reason == Reason.UNAVAILABLE || reason == Reason.INCOMPLETE;
    if (missing.isEmpty() || !mayBeCause) {
      return this;
    }
    int more = missing.size() - MAX_NAMES;
    String names = String.join(", ", missing.subList(0, Math.min(missing.size(), MAX_NAMES)));
    return new Failure(
        reason == Reason.TIMEOUT ? Reason.UNAVAILABLE : reason,
        message + "; missing nodes: " + names + (more > 0 ? " and " + more + " more" : ""));
  }

  public enum Reason {
    /** The domain, or the table, does not exist: create it first. */
    NO_SUCH_DOMAIN,
    /** The name refers to a table where a domain is expected, or vice versa. */
    OTHER_KIND,
    /** Too many requests or bytes are in flight: try again later. */
    BUSY,
    /** The stores have reached their limit of stored bytes: gets still work, puts do not. */
    FULL,
    /** The domain has reached its quota: remove data, or raise the quota. */
    QUOTA_EXCEEDED,
    /** The owner or an in-sync replica did not answer within the caller's deadline. */
    TIMEOUT,
    /**
     * A chunk is offline, or a read timed out while nodes are missing. The message names the
     * missing nodes.
     */
    UNAVAILABLE,
    /** No reachable replica can read an entry or a chunk. The message says how to continue. */
    DAMAGED,
    /** Entries at a scan's position expired before it read them. Retrying does not help. */
    EXPIRED,
    /** A stream has reached a position at which missing nodes may have more entries. */
    INCOMPLETE,
    NO_NODES,
    /** The idempotency key was used for another key or value: the entry is not stored. */
    IDEMPOTENCY_KEY_REUSED,
    /** The key of a put {@linkplain PutOptions#ifAbsent if absent} has a value. */
    KEY_EXISTS,
    /** The key has no version with the id to erase. */
    NO_SUCH_VERSION,
    /** A lock or a legal hold of the domain forbids the request. */
    LOCKED,
    /** The request itself is invalid, for instance a key that is too long. */
    INVALID,
    /** The caller's codec cannot decode a stored key or value; it can still be read as bytes. */
    UNDECODABLE
  }
}
