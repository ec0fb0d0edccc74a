package dev.ringo.ring;

import java.util.List;

/** The names of the tables that Ringo creates on all nodes when it first writes to them. */
public final class BuiltInTables {

  /** The roots of the hash trees of closed chunks, and the positions of subscriptions. */
  public static final DomainName ROOTS = DomainName.of("ringo.roots");

  /** The backups that {@code ringo backup} has made. */
  public static final DomainName BACKUPS = DomainName.of("ringo.backups");

  /** The key in {@link #BACKUPS} of the last backup that had no errors. */
  public static final String LAST_GOOD_BACKUP = "last-good";

  /**
   * Starts the keys in {@link #BACKUPS} of unfinished restores. It begins like the keys of tokens,
   * because the commands of 0.3.0 would take any other record for a target.
   */
  public static final String UNFINISHED_RESTORE_PREFIX = "tokens.restore.";

  /** Starts the keys in {@link #BACKUPS} by which running restores hold their leases. */
  public static final String RESTORE_LEASE_PREFIX = "lease.";

  /** Starts the names of the empty domains that stand for targets missing from {@link #BACKUPS}. */
  public static final String PENDING_BACKUP_PREFIX = BACKUPS + "-pending.";

  /** When each standby was last level with its source. */
  public static final DomainName STANDBYS = DomainName.of("ringo.standbys");

  public static final List<DomainName> ALL = List.of(ROOTS, BACKUPS, STANDBYS);

  /** Reserved: backups store the access tokens as a table of this name. */
  public static final DomainName TOKENS = DomainName.of("ringo.tokens");

  private BuiltInTables() {}
}
