package dev.ringo.reader;

import dev.ringo.format.Frame;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.objects.ObjectHistory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

  private record Located(int part, long fingerprint, ObjectEntry entry) {}

  private final List<Part> parts;
  private final int slots;

  /** The hash slots in which a removing or replacing entry follows another entry. */
  private final BitSet candidates = new BitSet();

  private long removals;

  private DeadVersions(List<Part> parts) {
    this.parts = parts;
    this.slots = (int) Math.min(MAX_SLOTS, SLOTS_PER_PART * parts.size());
  }

  /** Returns the sorted {@link #fingerprint fingerprints} of the dead versions of each part. */
  static List<long[]> in(List<Part> parts) {
    DeadVersions search = new DeadVersions(parts);
    search.findCandidates();
    List<LongStream.Builder> dead = parts.stream().map(any -> LongStream.builder()).toList();
    long passes = (search.removals + REMOVALS_PER_PASS - 1) / REMOVALS_PER_PASS;
    for (long pass = 0; pass < passes; pass++) {
      search.fold(pass, passes).forEach(it -> dead.get(it.part()).add(it.fingerprint()));
    }
    return dead.stream().map(ofPart -> ofPart.build().sorted().toArray()).toList();
  }

  /** Identifies an entry within its part. Ids alone are unique only within a chunk. */
  static long fingerprint(Entry entry) {
    return Long.parseUnsignedLong(entry.id(), 16)
        ^ ((long) Frame.crcOf(entry.key()) << Integer.SIZE);
  }

  private void findCandidates() {
    BitSet seen = new BitSet();
    forEach(
        (entry, part) -> {
          int slot = slotOf(entry);
          if (seen.get(slot) && mayRemove(BucketPart.describe(entry))) {
            candidates.set(slot);
            removals++;
          }
          seen.set(slot);
        });
  }

  private static boolean mayRemove(ObjectEntry entry) {
    return entry.attributes().isNullVersion()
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
    return byKey.values().stream().flatMap(DeadVersions::deadAmong);
  }

  private static Stream<Located> deadAmong(List<Located> ofKey) {
    ObjectHistory history = ObjectHistory.of(ofKey.stream().map(Located::entry).toList());
    return ofKey.stream()
        .filter(it -> it.entry().kind().hasContent() && !history.isLive(it.entry()));
  }

  private int slotOf(Entry entry) {
    return Math.floorMod(Frame.crcOf(entry.key()), slots);
  }

  private void forEach(ObjIntConsumer<Entry> action) {
    for (int i = 0; i < parts.size(); i++) {
      int part = i;
      try (Stream<Entry> entries = parts.get(part).entries(reportedByItsOwnReader -> {})) {
        entries.forEachOrdered(entry -> action.accept(entry, part));
      }
    }
  }
}
