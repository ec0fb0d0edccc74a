package dev.ringo.replica;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.journal.FileJournal;
import dev.ringo.ring.ChunkId;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The state of a node's disk, and the damage found and mended since the start. Thread-safe. */
public final class StoreHealth implements Extension {

  /**
   * The state of a node's disk.
   *
   * @param trouble message about why the disk cannot be written now, or cannot be read where a copy
   *     has to be mended; empty if it can
   * @param freeBytes bytes that the node may still write
   * @param mended damaged places that were mended since the start
   * @param damaged places that are known to be damaged and are not mended yet
   * @param differing entries that are intact in the copy here and in another one, but not equal
   * @param quarantined copies that were put aside since the start
   */
  public record Report(
      Optional<String> trouble,
      long freeBytes,
      long totalBytes,
      long mended,
      long damaged,
      long differing,
      long quarantined) {

    public static final Report NONE = new Report(Optional.empty(), 0, 0, 0, 0, 0, 0);

    /** Returns this report, with another trouble if it has none. */
    public Report orTrouble(Optional<String> other) {
      return new Report(
          trouble.or(() -> other), freeBytes, totalBytes, mended, damaged, differing, quarantined);
    }
  }

  private static final ExtensionId<StoreHealth> ID = new OnePerSystem<>(StoreHealth::new);

  private final ActorSystem<?> system;
  private final DiskGrowth growth = new DiskGrowth();
  private final LongAdder mended = new LongAdder();
  private final LongAdder differing = new LongAdder();
  private final LongAdder quarantined = new LongAdder();

  /** Number of damaged places that belong to no entry, in scrubbed files; set by the scrubber. */
  private final AtomicLong broken = new AtomicLong();

  /** Messages about disk failures that keep copies from being mended; set by the mender. */
  private final Map<ChunkId, String> unreadable = new ConcurrentHashMap<>();

  /** Chunks whose copies exist and were not read yet when this was noted. */
  private final Set<ChunkId> unread = ConcurrentHashMap.newKeySet();

  private final CompletableFuture<Void> listed = new CompletableFuture<>();

  private static final int MOST_ROOTS = 5;

  /** Results of the last scrubs of each copy, the newest first; set by the scrubber. */
  private final Map<ChunkId, List<TreeRoot>> roots = new ConcurrentHashMap<>();

  private StoreHealth(ActorSystem<?> system) {
    this.system = system;
  }

  public static StoreHealth get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public void mended() {
    mended.increment();
  }

  public void differs() {
    differing.increment();
  }

  void quarantined() {
    quarantined.increment();
  }

  public void broken(long places) {
    broken.set(places);
  }

  /** Notes the result of a copy's scrub. */
  public void read(ChunkId chunk, TreeRoot root) {
    roots.merge(
        chunk,
        List.of(root),
        (before, now) -> Stream.concat(now.stream(), before.stream()).limit(MOST_ROOTS).toList());
  }

  public void keepRootsOf(Set<ChunkId> copies) {
    roots.keySet().retainAll(copies);
  }

  /** Returns the results of the last scrubs of a copy, the newest first. */
  List<TreeRoot> rootsOf(ChunkId chunk) {
    return roots.getOrDefault(chunk, List.of());
  }

  /** Notes whether a chunk has a copy here that is still to be read. */
  void unread(ChunkId chunk, boolean isUnread) {
    if (isUnread) {
      unread.add(chunk);
    } else {
      unread.remove(chunk);
    }
  }

  /** Returns the chunks whose copies exist here and cannot be read, or were not read yet. */
  public Set<ChunkId> unread(Predicate<ChunkId> isPublished) {
    unread.removeIf(isPublished);
    return Set.copyOf(unread);
  }

  /** Notes that all copies from before the node's start are noted as unread, or are read. */
  void listed() {
    listed.complete(null);
  }

  /**
   * Whether a chunk has a copy here, read or not. Completes once the node has listed its copies.
   */
  public CompletionStage<Boolean> hasCopy(ChunkId chunk) {
    return listed.thenApply(
        done -> unread.contains(chunk) || LocalCopies.get(system).copyOf(chunk).isPresent());
  }

  /** Notes why the disk cannot read a part of a copy that has to be mended. */
  public void unreadable(ChunkId chunk, String why) {
    unreadable.put(chunk, why);
  }

  /** Notes that a copy has no damage to mend, or does not exist. */
  public void intact(ChunkId chunk) {
    unreadable.remove(chunk);
  }

  /** Returns the chunks whose copies have a part that the disk cannot read. */
  public Set<ChunkId> unreadable() {
    return Set.copyOf(unreadable.keySet());
  }

  /** Returns a message for each copy with a damaged entry that another copy needs. */
  public static List<String> blocked(Iterable<PublishedCopy> copies) {
    List<String> blocked = new ArrayList<>();
    for (PublishedCopy copy : copies) {
      long entry = copy.entries().blockedAt();
      if (entry > 0) {
        blocked.add(
            "chunk %d of %s cannot be replicated past entry %d, which is damaged"
                .formatted(copy.info().number(), copy.info().domain(), entry));
      }
    }
    return blocked;
  }

  /**
   * Returns the forecast of when the disk has no more room for values.
   *
   * @param kept bytes that are kept free of values
   */
  DiskForecast forecast(Report disk, long kept) {
    long used = disk.totalBytes() - disk.freeBytes();
    return new DiskForecast(
        Math.max(0, disk.freeBytes() - kept), growth.bytesADay(Instant.now(), used));
  }

  public Report report(LocalCopies local) {
    return report(local.after(Optional.empty()));
  }

  public Report report(Iterable<PublishedCopy> copies) {
    long damaged = broken.get();
    for (PublishedCopy copy : copies) {
      damaged += copy.entries().damagedPlaces();
    }
    long free = 0;
    long total = 0;
    Optional<String> trouble = FileJournal.trouble(system);
    trouble = trouble.or(() -> unreadable.values().stream().findFirst());
    try {
      FileStore disk = Files.getFileStore(FileJournal.directory(system));
      free = disk.getUsableSpace();
      total = disk.getTotalSpace();
      growth.look(Instant.now(), total - free);
    } catch (IOException e) {
      trouble = Optional.of("could not determine the free disk space: " + e);
    }
    return new Report(
        trouble, free, total, mended.sum(), damaged, differing.sum(), quarantined.sum());
  }
}
