package dev.ringo.replica;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.format.EntryId;
import dev.ringo.format.EntryScan;
import dev.ringo.format.ErasedEntry;
import dev.ringo.format.Frame;
import dev.ringo.format.file.CheckedFile;
import dev.ringo.format.file.Erasure;
import dev.ringo.format.file.ErasureList;
import dev.ringo.journal.FileJournal;
import dev.ringo.objects.search.IndexedEntry;
import dev.ringo.replica.memory.NodeMemory;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The erasures that this node knows. Its replicas store only a placeholder for an erased entry,
 * whichever node sends it. Keys are known by their hashes alone. The file {@code erased} lists the
 * erasures that are complete in all replicas of the node, and {@code erased-pending} the others.
 * Thread-safe.
 */
public final class ErasedKeys extends ErasureList implements Extension {

  private static final Logger LOG = LoggerFactory.getLogger(ErasedKeys.class);

  private static final ExtensionId<ErasedKeys> ID = new OnePerSystem<>(ErasedKeys::new);
  private static final String PENDING_FILE = "erased-pending";

  /** The node's directory; empty if the node stores its replicas in memory. */
  private final Optional<Path> node;

  /**
   * Versions cannot identify these: two sides of a network partition may have used the same ones.
   */
  private final Set<Erasure> unfinished = new HashSet<>();

  /** The complete erasures, by their ids. */
  private final Map<String, Erasure> finished = new ConcurrentHashMap<>();

  /** The copy that outlives the actor system of a node without a disk. */
  private final Optional<Map<String, Erasure>> memory;

  private final List<Consumer<DomainName>> listeners = new CopyOnWriteArrayList<>();

  private final LongAdder searchedReplicas = new LongAdder();

  private volatile long generation;

  private ErasedKeys(ActorSystem<?> system) {
    boolean isOnDisk = system.settings().config().getBoolean("ringo.store.on-disk");
    node = isOnDisk ? Optional.of(FileJournal.directory(system)) : Optional.empty();
    memory = isOnDisk ? Optional.empty() : Optional.of(NodeMemory.get(system).erasures());
    for (Erasure erasure : node.map(it -> tryLoad(it.resolve(FILE))).orElse(List.of())) {
      finished.put(erasure.id(), erasure);
      unfinished.remove(erasure);
    }
    node.ifPresent(directory -> tryLoad(directory.resolve(PENDING_FILE)));
    memory.ifPresent(known -> List.copyOf(known.values()).forEach(this::add));
  }

  private List<Erasure> tryLoad(Path file) {
    try {
      return load(file);
    } catch (IOException e) {
      LOG.warn("Repeating all erasures: {}", e.toString());
      return List.of();
    }
  }

  public static ErasedKeys get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  @Override
  public synchronized boolean add(Erasure erasure) {
    boolean isNew = super.add(erasure);
    if (isNew) {
      unfinished.add(erasure);
      memory.ifPresent(known -> known.put(erasure.id(), erasure));
      generation++;
      listeners.forEach(listener -> listener.accept(erasure.domain()));
    }
    return isNew;
  }

  /** Adds a listener that receives the domain of each new or extended erasure. Must not block. */
  public void onNewErasure(Consumer<DomainName> listener) {
    listeners.add(listener);
  }

  public void countSearchedReplica() {
    searchedReplicas.increment();
  }

  /** Returns how many replicas erasures have read since the node started. */
  public long searchedReplicas() {
    return searchedReplicas.sum();
  }

  /** Returns a counter that increases whenever a new or extended erasure is added. */
  public long generation() {
    return generation;
  }

  /** Returns the erasures whose entries may still be in replicas of this node. */
  public synchronized Set<Erasure> unfinished() {
    return new HashSet<>(unfinished);
  }

  /** Whether all replicas of this node have erased the key with a hash, up to an epoch second. */
  public boolean isFinished(String keyHash, long upTo) {
    Erasure erasure = finished.get(keyHash);
    return erasure != null && erasure.upTo() >= upTo;
  }

  /** Durably records the unfinished erasures, because their table may be lost or replaced. */
  public void saveUnfinished() throws IOException {
    save(PENDING_FILE, unfinished());
  }

  /** Durably records that erasures are complete on this node. One thread at a time. */
  public void markFinished(Set<Erasure> completed) throws IOException {
    Map<String, Erasure> all = new HashMap<>(finished);
    BinaryOperator<Erasure> later = BinaryOperator.maxBy(Comparator.comparingLong(Erasure::upTo));
    completed.forEach(erasure -> all.merge(erasure.id(), erasure, later));
    save(FILE, all.values());
    synchronized (this) {
      for (Erasure erasure : completed) {
        if (unfinished.remove(erasure)) {
          finished.merge(erasure.id(), erasure, later);
        }
      }
    }
  }

  private void save(String name, Collection<Erasure> erasures) throws IOException {
    if (node.isPresent()) {
      String lines = erasures.stream().map(Erasure::line).collect(Collectors.joining());
      CheckedFile.replace(node.get().resolve(name), lines);
    }
  }

  /** Returns batches of a chunk, with erased entries replaced by placeholders. */
  public List<Batch> without(ChunkInfo chunk, List<Batch> batches) {
    return has(chunk.domain())
        ? batches.stream().map(batch -> without(chunk, batch)).toList()
        : batches;
  }

  /**
   * Filters erased entries out of user entries.
   *
   * @param keepPositions whether to keep an empty array in place of each erased entry
   */
  public List<byte[]> without(ChunkInfo chunk, List<byte[]> entries, boolean keepPositions) {
    if (!has(chunk.domain())) {
      return entries;
    }
    Stream<byte[]> filtered =
        entries.stream().map(entry -> isErased(chunk, entry) ? new byte[0] : entry);
    return (keepPositions ? filtered : filtered.filter(entry -> entry.length > 0)).toList();
  }

  boolean isErased(ChunkInfo chunk, IndexedEntry entry) {
    return has(chunk.domain())
        && isErased(
            chunk, Frame.encode(new EntryId(entry.summary().id()), 0, entry.key(), new byte[0]));
  }

  private boolean isErased(ChunkInfo chunk, byte[] entry) {
    EntryScan scan = new EntryScan(entry, 0);
    return scan.next() && isErased(chunk, scan.frame());
  }

  private Batch without(ChunkInfo chunk, Batch batch) {
    byte[] bytes = batch.bytes();
    if (batch.kind() != Batch.Kind.DATA) {
      return batch;
    }
    for (EntryScan scan = new EntryScan(batch.bytes(), 0); scan.next(); ) {
      if (isErased(chunk, scan.frame())) {
        bytes = bytes == batch.bytes() ? bytes.clone() : bytes;
        int length = scan.end() - scan.start();
        byte[] hash = ErasedEntry.hash(bytes, scan.start(), scan.end());
        System.arraycopy(ErasedEntry.of(hash, length), 0, bytes, scan.start(), length);
      }
    }
    return bytes == batch.bytes()
        ? batch
        : new Batch(batch.epoch(), batch.first(), batch.count(), batch.kind(), bytes);
  }
}
