package dev.ringo.replication;

import dev.ringo.format.Arrival;
import dev.ringo.format.CodecTag;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryId;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.format.IdempotencyKey;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Handles puts to a domain's chunk: deduplicates entries and appends the new ones. Pure; not
 * thread-safe.
 */
public final class Appender {

  /** The state of the chunk that puts depend on. */
  public interface Chunk {
    /** Returns the deduplication window over the newest entries of the log. */
    DeduplicationWindow deduplicationWindow();

    /** Returns {@link PutStatus#STORED} if this many bytes fit, else the reason to refuse them. */
    PutStatus admission(int bytes);

    /** Like {@link #admission}, for one entry of a batch that was refused as {@code FULL}. */
    default PutStatus admissionToReserve(EntryScan entry) {
      return PutStatus.FULL;
    }

    /** Returns the content hashes that another attempt of an entry's put may have. */
    default List<Integer> equivalentContentHashes(EntryScan entry) {
      return List.of();
    }

    /** Counts appended bytes, including those of large values. */
    void onAppended(long bytes);

    /** Returns the time of a monotonic clock, in seconds. */
    long now();

    /** Returns the number of idempotency keys that the node keeps for other chunks. */
    default long otherKeys() {
      return 0;
    }

    /** Returns the epoch second up to which this entry's key is erased; -1 if it is not erased. */
    default long erasedUpTo(Frame entry) {
      return -1;
    }

    /** Returns the epoch second up to which the ids of new entries are refused; -1 if none is. */
    default long refusedUpTo() {
      return -1;
    }

    /** Whether the keys of earlier chunks are overdue, so that unused keys do not wait for them. */
    default boolean areEarlierKeysOverdue() {
      return false;
    }
  }

  /** The sender of entries. */
  public enum Origin {
    /** A writer that may have sent the entries before. */
    @CodecTag(0)
    WRITER,
    /** A writer that sends the entries for the first time. */
    @CodecTag(2)
    NEW,
    /** Like {@link #WRITER}, and no other put has used the entries' idempotency keys. */
    @CodecTag(3)
    WRITER_WITH_UNUSED_KEYS,
    /** Like {@link #NEW}, and no other put has used the entries' idempotency keys. */
    @CodecTag(4)
    NEW_WITH_UNUSED_KEYS,
    /** The mirror of a standby; see {@link #appendAfter}. */
    @CodecTag(5)
    MIRROR;

    public static Origin ofWriter(boolean isNew, boolean hasUnusedKeys) {
      if (hasUnusedKeys) {
        return isNew ? NEW_WITH_UNUSED_KEYS : WRITER_WITH_UNUSED_KEYS;
      }
      return isNew ? NEW : WRITER;
    }

    private boolean isNew() {
      return this == NEW || this == NEW_WITH_UNUSED_KEYS;
    }

    private boolean hasUnusedKeys() {
      return this == WRITER_WITH_UNUSED_KEYS || this == NEW_WITH_UNUSED_KEYS;
    }
  }

  /**
   * The outcome of a batch of entries.
   *
   * @param statuses of the entries in their order
   * @param ids under which the entries are stored
   * @param maxIndex the highest index of these entries in the log, or of those that they conflict
   *     with; 0 if there is none. The reply must wait until it is committed
   * @param horizonSeconds an entry whose status is {@code FORGOTTEN} needs an id above this second
   * @param earlierChunks the numbers of the earlier chunks that have entries, by their positions
   */
  public record Outcome(
      PutStatus[] statuses,
      long[] ids,
      long maxIndex,
      long horizonSeconds,
      Map<Integer, Long> earlierChunks) {}

  private static final Set<PutStatus> NEEDS_ANOTHER_ID =
      EnumSet.of(PutStatus.ID_TAKEN, PutStatus.ID_TAKEN_BY_IDENTICAL, PutStatus.FORGOTTEN);

  private final Ownership ownership;
  private final Chunk chunk;

  private final long keySeconds;

  /** Null before the first conditional put, so that other domains do not pay for it. */
  private ConditionCheck conditionCheck;

  /** The idempotency keys of the domain's earlier chunks; empty until they are read. */
  private Optional<List<IdempotencyKeyIndex>> earlier;

  /** The time after which all of these keys have expired. */
  private long earlierUntil = Long.MAX_VALUE;

  /**
   * Creates the appender of a new ownership.
   *
   * @param isFirst whether the domain has no earlier chunk
   * @param keySeconds lifetime of an idempotency key
   */
  public Appender(Ownership ownership, boolean isFirst, long keySeconds, Chunk chunk) {
    this.ownership = ownership;
    this.earlier = isFirst ? Optional.of(List.of()) : Optional.empty();
    this.keySeconds = keySeconds;
    this.chunk = chunk;
  }

  /** An entry that was put with an idempotency key. */
  private record KeyUse(DeduplicationWindow.Known entry, boolean isInEarlierChunk) {
    boolean has(int contentHash) {
      return entry.contentHash() == contentHash;
    }
  }

  private static final class Item extends WrittenEntry {
    final Optional<IdempotencyKey> key;
    final int keyCrc;
    PutStatus status = PutStatus.STORED;
    EntryId storedAs;

    /** The status that the entry gets if it is new. */
    PutStatus admission;

    /** Whether the entry is omitted: an earlier chunk has it. */
    boolean isOmitted;

    final long erasedUpTo;
    final boolean isRestored;

    /** Whether the entry restores an erased one, which the deduplication window may still know. */
    final boolean restoresErased;

    /** Whether the entry may be appended before the keys of earlier chunks are known. */
    boolean skipsEarlierKeys;

    /** The number of the earlier chunk that has the entry; -1 if there is none. */
    long earlierChunk = -1;

    Item(EntryScan scan, long erasedUpTo) {
      super(scan, scan.contentHash());
      this.erasedUpTo = erasedUpTo;
      isRestored = scan.arrival().filter(Arrival::isRestored).isPresent();
      restoresErased = id.seconds() <= erasedUpTo && isRestored;
      key = scan.idempotencyKey();
      keyCrc = scan.frame().keyCrc();
      storedAs = id;
    }

    boolean needsAppend() {
      return status == PutStatus.STORED && index == 0 && !isOmitted;
    }

    /** Makes this a repetition of an earlier put, which is not stored again. */
    void repeat(KeyUse first) {
      storedAs = first.entry().id();
      if (first.isInEarlierChunk()) {
        isOmitted = true;
        earlierChunk = first.entry().index();
      } else {
        index = first.entry().index();
      }
    }
  }

  private Item item(EntryScan scan) {
    scan.verify();
    Frame entry = scan.frame();
    long erasedUpTo = entry.has(Frame.SKIP) ? Long.MAX_VALUE : chunk.erasedUpTo(entry);
    return new Item(scan, erasedUpTo);
  }

  /**
   * Appends the entries that are missing from the log.
   *
   * @param entries whole entries, as frames
   * @throws DamagedEntryException if an entry is damaged; then none is appended
   */
  public Outcome put(byte[] entries, Origin origin) {
    return put(entries, origin, List.of(), entry -> false);
  }

  /**
   * Appends the entries that are missing from the log, and whose conditions hold.
   *
   * @param conditions one item for each entry, or no items if none has a condition
   * @param isProtected whether to refuse a missing entry as {@link PutStatus#PROTECTED}
   */
  public Outcome put(
      byte[] entries,
      Origin origin,
      List<Optional<PutCondition>> conditions,
      Predicate<Frame> isProtected) {
    if (conditionCheck == null && !conditions.isEmpty()) {
      conditionCheck = new ConditionCheck(ownership.chunkNumber(), ownership.log().last());
    }
    PutStatus admission = admission(entries.length);
    boolean triesReserve = admission == PutStatus.FULL;
    List<Item> items = new ArrayList<>();
    for (EntryScan scan = new EntryScan(entries, 0); scan.next(); ) {
      Item item = item(scan);
      item.admission = triesReserve ? chunk.admissionToReserve(scan) : admission;
      if (item.admission == PutStatus.STORED && isProtected.test(scan.frame())) {
        item.admission = PutStatus.PROTECTED;
      }
      items.add(item);
    }
    long now = chunk.now();
    long next = ownership.log().last() + 1;

    boolean skipsEarlierKeys = origin.hasUnusedKeys() && chunk.areEarlierKeysOverdue();
    Map<Integer, Long> earlierChunks = new HashMap<>();
    Set<Integer> resentKeys = new HashSet<>();
    long maxIndex = 0;
    long horizon = chunk.deduplicationWindow().horizonSeconds();
    long refusedUpTo = chunk.refusedUpTo();
    PutStatus[] statuses = new PutStatus[items.size()];
    long[] ids = new long[items.size()];
    for (int i = 0; i < ids.length; i++) {
      Item item = items.get(i);
      item.skipsEarlierKeys = skipsEarlierKeys;
      classify(item, entries, now);
      if (item.needsAppend() && item.id.seconds() <= refusedUpTo) {
        item.status = PutStatus.FORGOTTEN;
        horizon = Math.max(horizon, refusedUpTo);
      }
      if (item.earlierChunk >= 0) {
        earlierChunks.put(i, item.earlierChunk);
      }
      if (item.status == PutStatus.FORGOTTEN) {
        horizon = Math.max(horizon, item.erasedUpTo);
      }
      if (origin.isNew() && item.index > 0 && item.storedAs.equals(item.id)) {
        // Identical entries written in the same second can collide on their id.
        item.status = PutStatus.ID_TAKEN_BY_IDENTICAL;
        item.index = 0;
      }
      keepOrder(item, resentKeys);
      if (item.needsAppend() && !conditions.isEmpty() && conditions.get(i).isPresent()) {
        ConditionCheck.Verdict verdict =
            conditionCheck.check(item.keyCrc, conditions.get(i).get(), ownership.committed());
        item.status = verdict.status();
        maxIndex = Math.max(maxIndex, verdict.index());
      }
      if (item.needsAppend()) {
        item.isNew = true;
        item.index = next++;
        remember(item, now);
      }
      maxIndex = Math.max(maxIndex, item.index);
      statuses[i] = item.status;
      ids[i] = item.storedAs.value();
    }
    onAppended(WrittenEntry.append(ownership, entries, items));
    return new Outcome(statuses, ids, maxIndex, horizon, earlierChunks);
  }

  /**
   * Postpones an entry if an earlier one of its key in the batch must be resent with another id, so
   * that it does not overtake that one. Restored entries are exempt, as some are never resent.
   *
   * @param resentKeys the CRCs of the keys of such entries
   */
  private static void keepOrder(Item item, Set<Integer> resentKeys) {
    if (item.needsAppend() && resentKeys.contains(item.keyCrc)) {
      item.status = PutStatus.UNAVAILABLE;
    } else if (NEEDS_ANOTHER_ID.contains(item.status) && !item.isRestored) {
      resentKeys.add(item.keyCrc);
    }
  }

  /**
   * Appends all entries with the ids that they have, or none. They are refused as {@link
   * PutStatus#CONFLICT} unless the log ends at an index, so a repetition appends nothing. A full
   * store takes them only if each may use its reserve.
   *
   * @return an outcome with one status for all entries
   * @throws DamagedEntryException if an entry is damaged
   */
  public Outcome appendAfter(long index, byte[] entries) {
    long last = ownership.log().last();
    PutStatus status = last == index ? admission(entries.length) : PutStatus.CONFLICT;
    boolean usesReserve = status == PutStatus.FULL;
    List<Item> items = new ArrayList<>();
    for (EntryScan scan = new EntryScan(entries, 0); scan.next(); ) {
      items.add(item(scan));
      usesReserve = usesReserve && chunk.admissionToReserve(scan) == PutStatus.STORED;
    }
    if (usesReserve) {
      status = PutStatus.STORED;
    }
    if (status == PutStatus.STORED) {
      for (Item item : items) {
        item.isNew = true;
        item.index = ++last;
        remember(item, chunk.now());
      }
      onAppended(WrittenEntry.append(ownership, entries, items));
    }
    return new Outcome(new PutStatus[] {status}, new long[0], last, 0, Map.of());
  }

  private PutStatus admission(int bytes) {
    return ownership.isSealed() ? PutStatus.SEALED : chunk.admission(bytes);
  }

  /** Decides whether to append, skip or refuse an entry. */
  private void classify(Item item, byte[] batch, long now) {
    DeduplicationWindow entries = chunk.deduplicationWindow();
    PutStatus admission = item.admission;
    Optional<KeyUse> use = item.key.flatMap(key -> findUse(key, item.contentHash, now));
    long index = entries.indexOf(item.id, item.contentHash);
    if (index > 0 && !item.restoresErased) {
      item.index = index;
    } else if (item.id.seconds() <= item.erasedUpTo) {
      // A writer whose clock is slow put the entry after the erasure.
      item.status = PutStatus.FORGOTTEN;
    } else if (use.isPresent()) {
      use.filter(it -> it.has(item.contentHash))
          .or(() -> findEquivalentUse(item, batch, now))
          .ifPresentOrElse(item::repeat, () -> item.status = PutStatus.IDEMPOTENCY_KEY_REUSED);
    } else if (index == DeduplicationWindow.TAKEN) {
      item.status = PutStatus.ID_TAKEN;
    } else if (index == DeduplicationWindow.FORGOTTEN) {
      item.status = PutStatus.FORGOTTEN;
    } else if (admission == PutStatus.SEALED) {
      item.status = admission;
    } else if (item.key.isPresent() && !hasCapacityForKey(now)) {
      item.status = PutStatus.TOO_MANY_IDEMPOTENCY_KEYS;
    } else if (item.key.isPresent()
        && ((!item.skipsEarlierKeys && earlier.isEmpty()) || !entries.knowsKeys(now))) {
      // Not known yet: this chunk or an earlier one may have an entry with this key.
      item.status = PutStatus.UNAVAILABLE;
    } else {
      item.status = admission;
    }
  }

  /** Returns an entry that was put with a key: one with this content, if there is any. */
  private Optional<KeyUse> findUse(IdempotencyKey key, int contentHash, long now) {
    forgetEarlier(now);
    Optional<KeyUse> use =
        chunk.deduplicationWindow().withKey(key, contentHash, now).map(it -> new KeyUse(it, false));
    for (IdempotencyKeyIndex keys : earlier.orElse(List.of())) {
      if (use.isEmpty() || !use.get().has(contentHash)) {
        Optional<KeyUse> found = keys.find(key, contentHash).map(it -> new KeyUse(it, true));
        use = found.isPresent() ? found : use;
      }
    }
    return use;
  }

  /** Finds an earlier attempt of an item's put that was stored in another form. */
  private Optional<KeyUse> findEquivalentUse(Item item, byte[] batch, long now) {
    EntryScan entry = new EntryScan(batch, item.start);
    entry.next();
    return chunk.equivalentContentHashes(entry).stream()
        .flatMap(
            hash -> findUse(item.key.orElseThrow(), hash, now).filter(it -> it.has(hash)).stream())
        .findFirst();
  }

  private void forgetEarlier(long now) {
    if (now > earlierUntil) {
      earlier = Optional.of(List.of());
    }
  }

  /**
   * Sets the keys of earlier chunks, those of the newest one first. Until then, new entries with a
   * key are refused. Each key has the number of its chunk in place of a log index.
   */
  public void earlierKeys(List<IdempotencyKeyIndex> keys) {
    earlier = Optional.of(keys);
    earlierUntil = chunk.now() + keySeconds;
  }

  /**
   * Whether there is capacity for a new key. Drops keys that have probably expired, if necessary.
   */
  private boolean hasCapacityForKey(long now) {
    if (!chunk.deduplicationWindow().hasCapacityForKey(chunk.otherKeys() + earlierKeys(), now)) {
      earlier =
          earlier.map(
              all -> all.stream().filter(k -> !k.areLikelyExpired(keySeconds, now)).toList());
    }
    return chunk.deduplicationWindow().hasCapacityForKey(chunk.otherKeys() + earlierKeys(), now);
  }

  private long earlierKeys() {
    return earlier.orElse(List.of()).stream().mapToLong(IdempotencyKeyIndex::size).sum();
  }

  /** Returns the number of idempotency keys that are kept for new entries of the chunk. */
  public long keys() {
    long now = chunk.now();
    forgetEarlier(now);
    return ownership.isSealed() ? 0 : chunk.deduplicationWindow().keys(now) + earlierKeys();
  }

  /** Whether this chunk or an earlier one may have an idempotency key that has not expired. */
  public boolean mayHaveKeys() {
    long now = chunk.now();
    forgetEarlier(now);
    DeduplicationWindow window = chunk.deduplicationWindow();
    return earlier.isEmpty() || !window.knowsKeys(now) || window.keys(now) + earlierKeys() > 0;
  }

  private void remember(Item item, long now) {
    if (conditionCheck != null) {
      conditionCheck.onAppended(item.keyCrc, item.index);
    }
    chunk.deduplicationWindow().add(item.id, item.contentHash, item.index);
    DeduplicationWindow.Known entry =
        new DeduplicationWindow.Known(item.id, item.contentHash, item.index);
    item.key.ifPresent(key -> chunk.deduplicationWindow().addKey(key, entry, now));
  }

  private void onAppended(byte[] entries) {
    if (entries.length > 0) {
      chunk.onAppended(entries.length + blobBytes(entries));
    }
  }

  /** Returns the total size of the entries' blobs. */
  private static long blobBytes(byte[] entries) {
    long bytes = 0;
    for (EntryScan scan = new EntryScan(entries, 0); scan.next(); ) {
      bytes += scan.blobLength();
    }
    return bytes;
  }
}
