package dev.ringo.retention;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which backups of a target may be removed. A backup is removed only on evidence: all of
 * its data is in a retained backup, or was deliberately deleted, erased or expired. Absence from
 * the cluster is no evidence. The rule uses the order of the backups and no clock.
 *
 * <p>Call {@link #decide} for each backup, from the newest to the oldest. Not thread-safe.
 */
public final class PruningRule {

  /** What a backup has of a dataset. */
  public enum Kind {
    DOMAIN,
    /** A complete snapshot, which supersedes earlier ones. */
    TABLE,
    /** An incomplete snapshot, or one that was carried over because the table was unreadable. */
    STALE_TABLE
  }

  /**
   * A domain or table in a backup.
   *
   * @param id differs from that of any earlier dataset with the same name
   * @param objects the names of its objects that exist in the target
   */
  public record Dataset(String id, Kind kind, Set<String> objects) {}

  /**
   * A backup.
   *
   * @param isOwn whether it was written by the cluster that prunes
   * @param recoveries differs between two backups if tables may have lost writes in between
   */
  public record Candidate(boolean isOwn, String recoveries, List<Dataset> datasets) {}

  /** Facts that are expensive to establish. Each method returns false when in doubt. */
  public interface Evidence {
    boolean wasDeleted(Dataset dataset);

    /**
     * Whether each entry in these objects of a domain is in the newest backup, erased or expired.
     * For a stale table, whether the newest backup has read their partitions again, with no
     * recovery in between.
     */
    boolean isCovered(Dataset dataset, Set<String> objects);
  }

  /**
   * The decision on a backup.
   *
   * @param lastOf the datasets for whose sake it is retained beyond the requested number
   */
  public record Outcome(boolean isRetained, List<Dataset> lastOf) {}

  private record Snapshot(String table, String recoveries) {}

  private record Content(String dataset, Kind kind, String recoveries, String object) {}

  private final Set<Content> contents = new HashSet<>();
  private final Set<Snapshot> snapshots = new HashSet<>();
  private int remaining;

  /** Creates a rule that retains at least the newest {@code keep} backups of the cluster. */
  public PruningRule(int keep) {
    this.remaining = keep;
  }

  /** Decides on the next older backup. */
  public Outcome decide(Candidate backup, Evidence evidence) {
    if (!backup.isOwn()) {
      // It does not count as a copy either, because its own cluster may prune it.
      return new Outcome(true, List.of());
    }
    boolean isRecent = remaining-- > 0;
    List<Dataset> lastOf =
        backup.datasets().stream()
            .filter(dataset -> !isRecent && !isDispensable(dataset, backup, evidence))
            .toList();
    boolean isRetained = isRecent || !lastOf.isEmpty();
    if (isRetained) {
      backup.datasets().forEach(dataset -> retain(dataset, backup));
    }
    return new Outcome(isRetained, lastOf);
  }

  private void retain(Dataset dataset, Candidate backup) {
    dataset.objects().forEach(object -> contents.add(contentOf(dataset, backup, object)));
    if (dataset.kind() == Kind.TABLE) {
      snapshots.add(new Snapshot(dataset.id(), backup.recoveries()));
    }
  }

  /**
   * A stale table does not replace its original, which alone says when the table was read. Nor does
   * it replace a stale table from before a recovery, which may be the original of some partitions.
   */
  private static Content contentOf(Dataset dataset, Candidate backup, String object) {
    String recoveries = dataset.kind() == Kind.STALE_TABLE ? backup.recoveries() : "";
    return new Content(dataset.id(), dataset.kind(), recoveries, object);
  }

  private boolean isDispensable(Dataset dataset, Candidate backup, Evidence evidence) {
    Set<String> onlyHere = new HashSet<>(dataset.objects());
    onlyHere.removeIf(object -> contents.contains(contentOf(dataset, backup, object)));
    return onlyHere.isEmpty()
        || snapshots.contains(new Snapshot(dataset.id(), backup.recoveries()))
        || evidence.wasDeleted(dataset)
        || (dataset.kind() != Kind.TABLE && evidence.isCovered(dataset, onlyHere));
  }
}
