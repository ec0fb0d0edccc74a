package dev.ringo.metadata;

import dev.ringo.metadata.image.ChunkRecord;
import dev.ringo.metadata.image.ChunksImage;
import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.image.MetadataDelta;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The replicas of all chunks in this member's metadata image. Thread-safe. */
public final class ChunkStates {
  /** The most changes of one snapshot or record that are announced one by one. */
  static final int MAX_ANNOUNCED = 1000;

  private record Listener(Consumer<ChunkId> onChange, Runnable onBulkChange) {}

  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private volatile ChunksImage image = ChunksImage.EMPTY;

  ChunkStates() {}

  void apply(MetadataDelta delta) {
    image = delta.after().chunks();
    if (delta.records().isEmpty()
        || delta.records().get().stream()
            .anyMatch(it -> mayChangeAny(it, delta.after().cluster()))) {
      List<ChunkId> changed =
          image.changedSince(delta.before().chunks()).limit(MAX_ANNOUNCED + 1).toList();
      if (changed.size() > MAX_ANNOUNCED) {
        listeners.forEach(it -> it.onBulkChange.run());
      } else {
        changed.stream()
            .filter(chunk -> image.find(chunk).isPresent())
            .forEach(this::notifyListeners);
      }
    } else {
      delta.records().get().stream()
          .filter(ChunkRecord.class::isInstance)
          .map(record -> ((ChunkRecord) record).chunk())
          .forEach(this::notifyListeners);
    }
  }

  private static boolean mayChangeAny(MetadataRecord record, ClusterImage cluster) {
    return record instanceof ClusterRecord.ForgetStores
        || (record instanceof ClusterRecord.RegisterStore added
            && cluster.find(added.store()).stream()
                .allMatch(it -> it.history().rolledBackAt() > added.basedOn()));
  }

  private void notifyListeners(ChunkId chunk) {
    listeners.forEach(it -> it.onChange.accept(chunk));
  }

  public ChunksImage image() {
    return image;
  }

  /**
   * Returns empty if the chunk was never created, has expired or was deleted, or if a recovery has
   * lost it with all its replicas.
   */
  public Optional<ChunkState> find(ChunkId chunk) {
    return image.find(chunk);
  }

  /** Returns a chunk's replicas, those in sync first; none if it has no state. */
  public List<ReplicaId> replicasOf(ChunkId chunk) {
    return find(chunk).map(ChunkState::replicas).orElse(List.of());
  }

  /** Returns an immutable snapshot, sorted by id. */
  public Map<ChunkId, ChunkState> all() {
    return image.byId();
  }

  /**
   * Adds listeners, which must not block.
   *
   * @param onChange is called after a state was added or changed, but not after its removal
   * @param onBulkChange is called instead if many have changed at once, as with a snapshot
   */
  public void subscribe(Consumer<ChunkId> onChange, Runnable onBulkChange) {
    listeners.add(new Listener(onChange, onBulkChange));
  }
}
