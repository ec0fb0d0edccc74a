package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorSystem;
import dev.ringo.journal.FileCheck;
import dev.ringo.journal.FileCheck.Span;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.ring.ChunkId;
import dev.ringo.storage.log.Damage;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The damage that scrubs have found outside of entries: in large values, and in parts of data
 * files. A replica's log has its own record of damaged entries. New findings are announced as a
 * change of their replica, which wakes the jobs that repair them. Thread-safe.
 */
final class ScrubFindings {

  /**
   * The damaged parts of a data file.
   *
   * @param unexplained how many of them belong to no entry that is known to be damaged
   */
  private record Spans(long dataFileId, List<Span> list, long unexplained) {}

  private final ActorSystem<?> system;
  private final LocalReplicaInventory local;
  private final Map<ChunkId, Spans> spans = new ConcurrentHashMap<>();

  /** The indexes of the entries whose blobs could not be repaired. The sets do not change. */
  private final Map<ChunkId, BitSet> blobs = new ConcurrentHashMap<>();

  ScrubFindings(ActorSystem<?> system, LocalReplicaInventory local) {
    this.system = system;
    this.local = local;
  }

  /** Records those of some parts of a replica's file that are still damaged. Reads them. */
  void setSpans(PublishedReplica replica, List<Span> candidates) {
    ChunkId chunk = replica.info().id();
    List<Span> damaged = candidates.stream().filter(it -> isDamaged(chunk, it)).toList();
    long unexplained = damaged.stream().filter(it -> !replica.stored().explains(it)).count();
    update(
        spans,
        chunk,
        damaged.isEmpty() ? null : new Spans(replica.dataFileId(), damaged, unexplained));
  }

  private boolean isDamaged(ChunkId chunk, Span span) {
    try {
      return !FileCheck.recheck(system, chunk.directoryName(), span).damaged().isEmpty();
    } catch (IOException e) {
      return true;
    }
  }

  /** Returns the damaged parts of a replica's file; none if that has been replaced since. */
  List<Span> spansOf(PublishedReplica replica) {
    Spans found = spans.get(replica.info().id());
    return found != null && found.dataFileId() == replica.dataFileId() ? found.list() : List.of();
  }

  boolean hasSpans(ChunkId chunk) {
    return spans.containsKey(chunk);
  }

  void setBlobs(ChunkId chunk, BitSet indexes) {
    update(blobs, chunk, indexes.isEmpty() ? null : indexes);
  }

  /** Returns a copy of the indexes of the entries whose blobs are damaged. */
  BitSet blobsOf(ChunkId chunk) {
    return (BitSet) blobs.getOrDefault(chunk, new BitSet()).clone();
  }

  boolean hasBlobs(ChunkId chunk) {
    return blobs.containsKey(chunk);
  }

  private <T> void update(Map<ChunkId, T> findings, ChunkId chunk, T found) {
    T before = found == null ? findings.remove(chunk) : findings.put(chunk, found);
    if (!Objects.equals(before, found)) {
      local.changed(chunk);
    }
  }

  /** Forgets the findings of a replica that the node no longer has. */
  void forget(ChunkId chunk) {
    spans.remove(chunk);
    blobs.remove(chunk);
  }

  /** Returns the chunks with any known damage, also in entries. */
  Set<ChunkId> damagedChunks() {
    Set<ChunkId> damaged = new HashSet<>(spans.keySet());
    damaged.addAll(blobs.keySet());
    local.damaged().forEach(replica -> damaged.add(replica.info().id()));
    return damaged;
  }

  /** Returns the number of a chunk's damaged blobs that no later entry has superseded. */
  long liveBlobsOf(ChunkId chunk) {
    Optional<Damage> damage = local.replicaOf(chunk).map(it -> it.stored().damage());
    return blobsOf(chunk).stream()
        .filter(it -> damage.isEmpty() || !damage.get().isDead(it))
        .count();
  }

  /** Returns the number of findings that count against health. */
  long count() {
    return spans.values().stream().mapToLong(Spans::unexplained).sum()
        + blobs.keySet().stream().mapToLong(this::liveBlobsOf).sum();
  }
}
