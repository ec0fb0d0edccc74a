package dev.ringo.replication;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Batches still to be sent to a replica, in log order, perhaps with gaps. Not thread-safe. */
final class ReplicationQueue {

  private final Deque<Batch> queue = new ArrayDeque<>();
  private long bytes;

  void add(Batch batch) {
    queue.addLast(batch);
    bytes += batch.bytes().length;
  }

  void requeue(List<Batch> batches) {
    for (int i = batches.size() - 1; i >= 0; i--) {
      queue.addFirst(batches.get(i));
      bytes += batches.get(i).bytes().length;
    }
  }

  /** Drops batches up to an index from the front, until at most {@code maxBytes} are left. */
  void trim(long maxBytes, long upTo) {
    while (bytes > maxBytes && queue.getFirst().last() <= upTo) {
      removeFirst();
    }
  }

  /**
   * Takes consecutive entries from an index on, and drops all before it.
   *
   * @return batches of about {@code maxBytes} in all, joined where possible; empty if the queue
   *     lacks the entry at the index
   */
  List<Batch> take(long from, long maxBytes) {
    while (!queue.isEmpty() && queue.getFirst().last() < from) {
      removeFirst();
    }
    List<Batch> taken = new ArrayList<>();
    List<Batch> joining = new ArrayList<>();
    long next = from;
    long takenBytes = 0;
    while (!queue.isEmpty()
        && queue.getFirst().first() <= next
        && (takenBytes == 0 || takenBytes + queue.getFirst().bytes().length <= maxBytes)) {
      Batch batch = removeFirst();
      if (batch.last() < next) {
        // The replica got this batch from another replica before the batch was put back.
        continue;
      }
      batch = batch.from(Math.max(batch.first(), next));
      next = batch.last() + 1;
      takenBytes += batch.bytes().length;
      if (!joining.isEmpty() && !joining.get(joining.size() - 1).canJoin(batch)) {
        taken.add(Batch.join(joining));
        joining.clear();
      }
      joining.add(batch);
    }
    if (!joining.isEmpty()) {
      taken.add(Batch.join(joining));
    }
    return taken;
  }

  private Batch removeFirst() {
    Batch batch = queue.removeFirst();
    bytes -= batch.bytes().length;
    return batch;
  }
}
