package dev.ringo.storage.log;

import dev.ringo.format.EntryId;
import dev.ringo.format.file.BinarySearch;
import dev.ringo.storage.log.StoredLog.Identity;
import java.util.List;
import java.util.Optional;

/**
 * The ids of the newest entries of a table's log. Immutable; an extended list shares the ids.
 *
 * @param max maximum number of ids retained
 * @param forgottenIndex index up to which ids may be missing
 * @param forgottenSecond the maximum timestamp of the missing ids
 */
public record EntryIds(
    int max, GrowingList<Known> known, long forgottenIndex, long forgottenSecond) {

  record Known(long index, long id, int contentHash) {

    private Identity identity() {
      return new Identity(index, new EntryId(id), contentHash, Optional.empty());
    }
  }

  EntryIds(int max) {
    this(max, new GrowingList<>(List.of()), 0, 0);
  }

  public static EntryIds of(
      int max, long forgottenIndex, long forgottenSecond, List<Identity> retained) {
    EntryIds ids = new EntryIds(max).withForgotten(forgottenIndex, forgottenSecond);
    for (Identity identity : retained) {
      ids = ids.plus(identity.index(), identity.id(), identity.contentHash());
    }
    return ids;
  }

  public List<Identity> all() {
    return between(0, Long.MAX_VALUE, Integer.MAX_VALUE);
  }

  /** Returns the maximum timestamp of the ids before an index and of all missing ids. */
  long secondBefore(long index) {
    return known.between(0, slotAfter(index - 1)).stream()
        .mapToLong(entry -> new EntryId(entry.id()).seconds())
        .reduce(forgottenSecond, Math::max);
  }

  EntryIds plus(long index, EntryId id, int contentHash) {
    EntryIds trimmed = known.size() == max ? withoutFirst() : this;
    return trimmed.with(trimmed.known.plus(new Known(index, id.value(), contentHash)));
  }

  private EntryIds with(GrowingList<Known> entries) {
    return new EntryIds(max, entries, forgottenIndex, forgottenSecond);
  }

  private EntryIds withoutFirst() {
    Known first = known.get(0);
    return with(known.between(1, max))
        .withForgotten(first.index(), new EntryId(first.id()).seconds());
  }

  /** Records that ids up to an index are missing, with seconds up to {@code second}. */
  EntryIds withForgotten(long index, long second) {
    return new EntryIds(
        max, known, Math.max(forgottenIndex, index), Math.max(forgottenSecond, second));
  }

  EntryIds upTo(long index) {
    return with(known.between(0, slotAfter(index)));
  }

  private int slotAfter(long index) {
    return BinarySearch.lowerBound(index, 0, known.size(), slot -> known.get(slot).index() - 1);
  }

  List<Identity> between(long index, long upTo, int limit) {
    return known.between(slotAfter(index - 1), known.size()).stream()
        .takeWhile(entry -> entry.index() <= upTo)
        .limit(limit)
        .map(Known::identity)
        .toList();
  }
}
