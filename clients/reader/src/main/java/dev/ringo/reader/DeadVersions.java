package dev.ringo.reader;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.objects.ObjectHistory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Finds the deleted and overwritten versions that a bucket's files still have. One pass narrows
 * down the keys that may have any, and further ones fold a limited number of these keys each.
 */
final class DeadVersions {

  private static final long SLOTS_PER_PART = 1 << 22;
  private static final int MAX_SLOTS = 1 << 28;
  private static final int REMOVALS_PER_PASS = 100_000;

  private static final int MAX_NEW_CHUNKS = 10_000;

  private record Located(int part, long fingerprint, ObjectEntry entry) {}

  /**
   * What a part had when it was first read.
   *
   * @param end the {@link #indexOf index} of its last entry
   * @param versions the number of its entries with content
   */
  private record Extent(long end, long versions) {}

  private final List<Part> parts;
  private final List<Extent> extents = new ArrayList<>();
  private final int slots;
  private final boolean omitsNoncurrent;

  /** The hash slots in which a removing or replacing entry follows another entry. */
  private final BitSet candidates = new BitSet();

  private long removals;

  private DeadVersions(List<Part> parts, boolean omitsNoncurrent) {
    this.omitsNoncurrent = omitsNoncurrent;
    this.parts = new ArrayList<>(parts);
    this.slots = (int) Math.min(MAX_SLOTS, SLOTS_PER_PART * parts.size());
  }

  /**
   * Returns a snapshot of a bucket without its dead versions, and optionally its noncurrent ones.
   */
  static List<Part> omitFrom(List<Part> stored, boolean omitsNoncurrent) {
    DeadVersions search = new DeadVersions(stored, omitsNoncurrent);
    search.findCandidates();
    List<Part> parts = List.copyOf(search.parts);
    List<LongStream.Builder> dead = parts.stream().map(any -> LongStream.builder()).toList();
    long passes = (search.removals + REMOVALS_PER_PASS - 1) / REMOVALS_PER_PASS;
    for (long pass = 0; pass < passes; pass++) {
      search.fold(pass, passes).forEach(it -> dead.get(it.part()).add(it.fingerprint()));
    }
    List<Part> live = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      long[] omitted = dead.get(i).build().sorted().toArray();
      Extent extent = search.extents.get(i);
      live.add(new BucketPart(parts, i, omitted, extent.end(), extent.versions() - omitted.length));
    }
    return live;
  }

  /** Returns an entry's index in its chunk; 0 in a backup, which does not grow. */
  static long indexOf(Entry entry) {
    return entry instanceof ChunkEntries.StoredEntry stored ? stored.index() : 0;
  }

  /** Identifies an entry within its part. Ids alone are unique only within a chunk. */
  static long fingerprint(Entry entry) {
    return Long.parseUnsignedLong(entry.id(), 16)
        ^ ((long) Frame.crcOf(entry.key()) << Integer.SIZE);
  }

  private void findCandidates() {
    BitSet seen = new BitSet();
    int maxParts = parts.size() + MAX_NEW_CHUNKS;
    for (int i = 0; i < parts.size(); i++) {
      if (i == maxParts) {
        throw new UncheckedIOException(
            new IOException("the bucket grows faster than it is read: read a backup instead"));
      } else if (i == parts.size() - 1 && parts.get(i) instanceof ChunkPart last) {
        // A new chunk may have the successors of versions that were compacted during this pass.
        last.next().ifPresent(parts::add);
      }
      extents.add(findCandidates(parts.get(i), seen));
    }
  }

  private Extent findCandidates(Part part, BitSet seen) {
    long end = 0;
    long versions = 0;
    try (Stream<Entry> entries = part.entries(reportedByItsOwnReader -> {})) {
      for (Iterator<Entry> rest = entries.iterator(); rest.hasNext(); ) {
        Entry entry = rest.next();
        ObjectEntry described = BucketPart.describe(entry);
        int slot = slotOf(entry);
        if (seen.get(slot) && mayRemove(described)) {
          candidates.set(slot);
          removals++;
        }
        seen.set(slot);
        end = indexOf(entry);
        versions += described.kind().hasContent() ? 1 : 0;
      }
    }
    return new Extent(end, versions);
  }

  private boolean mayRemove(ObjectEntry entry) {
    return (omitsNoncurrent && entry.kind().isVersion())
        || entry.attributes().isNullVersion()
        || entry.kind() == EntryKind.REMOVAL
        || entry.kind() == EntryKind.DELETION;
  }

  private Stream<Located> fold(long pass, long passes) {
    Map<ByteBuffer, List<Located>> byKey = new HashMap<>();
    forEach(
        (entry, part) -> {
          int slot = slotOf(entry);
          if (candidates.get(slot) && slot % passes == pass) {
            byKey
                .computeIfAbsent(ByteBuffer.wrap(entry.key()), any -> new ArrayList<>())
                .add(new Located(part, fingerprint(entry), BucketPart.describe(entry)));
          }
        });
    return byKey.values().stream()
        .flatMap(omitsNoncurrent ? DeadVersions::noncurrentAmong : DeadVersions::deadAmong);
  }

  private static Stream<Located> deadAmong(List<Located> ofKey) {
    ObjectHistory history = ObjectHistory.of(ofKey.stream().map(Located::entry).toList());
    return ofKey.stream()
        .filter(it -> it.entry().kind().hasContent() && !history.isLive(it.entry()));
  }

  private static Stream<Located> noncurrentAmong(List<Located> ofKey) {
    Optional<EntryId> current =
        ObjectHistory.of(ofKey.stream().map(Located::entry).toList()).versions().stream()
            .findFirst()
            .map(version -> version.entry().origin());
    List<Located> versions = ofKey.stream().filter(it -> it.entry().kind().hasContent()).toList();
    // A restore can repeat an entry.
    Optional<Located> kept =
        versions.stream()
            .filter(it -> current.equals(Optional.of(it.entry().origin())))
            .reduce((earlier, later) -> later);
    return versions.stream().filter(it -> !kept.equals(Optional.of(it)));
  }

  private int slotOf(Entry entry) {
    return Math.floorMod(Frame.crcOf(entry.key()), slots);
  }

  private void forEach(ObjIntConsumer<Entry> action) {
    for (int i = 0; i < parts.size(); i++) {
      int part = i;
      try (Stream<Entry> entries = parts.get(part).entries(reportedByItsOwnReader -> {})) {
        entries
            .filter(entry -> indexOf(entry) <= extents.get(part).end())
            .forEachOrdered(entry -> action.accept(entry, part));
      }
    }
  }
}
