package dev.ringo.replica;

import dev.ringo.format.EntryScan;
import dev.ringo.format.EntryStub;
import dev.ringo.format.Frame;
import dev.ringo.replication.Batch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.ReplicaId;
import dev.ringo.storage.log.LocalLog;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How far this node's replicas of one domain are known to have no placeholder that another node
 * could replace with its entry. Thread-safe.
 */
public final class VerifiedPrefixes {

  private record Prefix(ReplicaId replica, EpochRuns log) {}

  private final Map<Long, Prefix> byChunk = new ConcurrentHashMap<>();

  /** Returns the first index that is not verified. */
  public long next(PublishedReplica replica) {
    Prefix known = byChunk.get(replica.info().number());
    return known != null && known.replica().equals(replica.replica())
        ? known.log().commonWith(replica.log()) + 1
        : 1;
  }

  public boolean covers(PublishedReplica replica) {
    return next(replica) > (replica.isClosed() ? replica.seal() : replica.log().last());
  }

  /** Records that a replica is verified up to an index. */
  public synchronized void extend(PublishedReplica replica, long upTo) {
    if (upTo >= next(replica)) {
      byChunk.put(replica.info().number(), new Prefix(replica.replica(), replica.log().upTo(upTo)));
    }
  }

  /**
   * Reads a replica and extends its prefix up to the next placeholder. Returns whether there is
   * none.
   *
   * @throws DamagedEntryException if an entry is damaged
   */
  public boolean extendToPlaceholder(PublishedReplica replica) {
    long last = replica.log().last();
    for (long next = next(replica); next <= last; ) {
      List<Batch> page = replica.stored().read(next, last, LocalLog.MAX_READ_BYTES);
      NavigableMap<Long, byte[]> placeholders = placeholdersIn(page);
      if (!placeholders.isEmpty()) {
        extend(replica, placeholders.firstKey() - 1);
        return false;
      }
      next = page.get(page.size() - 1).last() + 1;
      extend(replica, next - 1);
    }
    return true;
  }

  /** Returns the placeholders of erased entries, by index. */
  public static NavigableMap<Long, byte[]> placeholdersIn(List<Batch> batches) {
    NavigableMap<Long, byte[]> found = new TreeMap<>();
    for (Batch batch : batches) {
      EntryScan scan = new EntryScan(batch.bytes(), 0);
      for (long index = batch.first(); batch.kind() == Batch.Kind.DATA && scan.next(); index++) {
        if (scan.frame().has(Frame.ERASED) && !EntryStub.isStub(scan.frame())) {
          found.put(index, Arrays.copyOfRange(batch.bytes(), scan.start(), scan.end()));
        }
      }
    }
    return found;
  }
}
