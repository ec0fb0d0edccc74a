package dev.ringo.replication;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.replication.ReplicaLog.Appended;
import java.util.List;
import java.util.Optional;

/**
 * Verifies the entries of a {@link Protocol.Transfer} as they arrive, from any source: they must be
 * consecutive, have the epochs of the owner's log, and match the checksums that their writers
 * computed. By the log matching property, they are then the owner's entries.
 *
 * <p>Pure; not thread-safe.
 */
public final class IncomingLog {
  private final EpochRuns log;
  private long next = 1;

  public IncomingLog(Protocol.Transfer transfer) {
    this.log = transfer.log();
  }

  /** Returns the index of the first missing entry. */
  public long next() {
    return next;
  }

  /** Returns the index of the last entry to transfer. */
  public long last() {
    return log.last();
  }

  public boolean isComplete() {
    return next > last();
  }

  /** Returns the event that stores the next entries; empty if there are none or any is invalid. */
  public Optional<Appended> accept(List<Batch> batches) {
    long index = next;
    for (Batch batch : batches) {
      if (batch.first() != index || !isInLog(batch) || !isIntact(batch)) {
        return Optional.empty();
      }
      index += batch.count();
    }
    Appended event = new Appended(next - 1, batches);
    next = index;
    return batches.isEmpty() ? Optional.empty() : Optional.of(event);
  }

  private boolean isInLog(Batch batch) {
    return batch.count() > 0
        && log.holds(new LogPosition(batch.epoch(), batch.first()))
        && batch.last() <= log.lastOfRunAt(batch.first());
  }

  private static boolean isIntact(Batch batch) {
    int count = 0;
    try {
      for (EntryScan scan = new EntryScan(batch.bytes(), 0); scan.next(); count++) {
        scan.verify();
        if (!isOfKind(scan.frame(), batch.kind())) {
          return false;
        }
      }
    } catch (DamagedEntryException e) {
      return false;
    }
    return count == batch.count();
  }

  private static boolean isOfKind(Frame frame, Batch.Kind kind) {
    return switch (kind) {
      case DATA -> !frame.has(Frame.SKIP) || frame.has(Frame.ERASED);
      case BARRIER -> frame.has(Frame.BARRIER);

      case SEAL -> frame.has(Frame.SEAL);
      case NEXT -> frame.has(Frame.NEXT);
      case COMPACTED -> false;
    };
  }
}
