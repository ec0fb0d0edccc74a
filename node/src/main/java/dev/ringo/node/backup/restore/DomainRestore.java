package dev.ringo.node.backup.restore;

import dev.ringo.format.Digests;
import dev.ringo.format.EntryId;
import dev.ringo.http.reply.DomainLine;
import dev.ringo.http.reply.ReplicaRow;
import dev.ringo.node.backup.archive.Archive;
import dev.ringo.node.backup.archive.Backup.Part;
import dev.ringo.node.backup.archive.Backup.Piece;
import dev.ringo.node.backup.archive.BackupEntries;
import dev.ringo.node.backup.archive.BucketGarbage;
import dev.ringo.node.backup.archive.Lease;
import dev.ringo.node.entries.DomainPosition;
import dev.ringo.node.entries.Entry;
import dev.ringo.node.entries.EntrySink;
import dev.ringo.node.entries.EntrySource;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.output.Progress;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import dev.ringo.node.remote.entries.ClusterEntries;
import dev.ringo.node.remote.entries.EntryListing;
import dev.ringo.node.remote.entries.EntryListing.Listed;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Restores a domain from a backup. Entries are put in order and with their ids, so that the domain
 * always holds a prefix of the backup, and its last entry shows where to continue. The removable
 * {@link BucketGarbage} is omitted.
 */
final class DomainRestore implements PartRestore {

  /** Upper bound on the error of a domain's entry count. */
  private static final long MAX_COUNT_ERROR = 100_000;

  private final Cluster gateway;
  private final Archive archive;
  private final Predicate<Entry> erased;
  private final RestoreRecords records;
  private final Part part;
  private final Name name;
  private final DomainSettings settings;
  private final boolean isContinued;
  private final Progress progress = new Progress(Progress.Unit.ENTRIES);

  /** A position in the backup up to which the domain is restored. It may have more. */
  private long done;

  /** The highest such position of the earlier attempts. */
  private long farthest;

  /** Whether a request has failed, of which any prefix may be stored. */
  private boolean isInterrupted;

  private Optional<Lease> lease = Optional.empty();
  private long restored;

  /** The position in the backup of the last entry that counts as restored. */
  private long counted;

  private boolean isUntouched;

  /**
   * Prepares a restore.
   *
   * @param isContinued whether an earlier attempt is unfinished
   */
  DomainRestore(
      Cluster gateway,
      Archive archive,
      ErasedEntries erased,
      RestoreRecords records,
      Part part,
      Name name,
      boolean isContinued,
      Consumer<String> notices) {
    this.isContinued = isContinued;
    this.erased = erased.of(part, name.encoded());
    this.gateway = gateway;
    this.records = records;
    this.archive = archive;
    this.part = part;
    this.name = name;
    this.settings = new DomainSettings(gateway, part, name, notices);
  }

  @Override
  public boolean isUntouched() {
    return isUntouched;
  }

  @Override
  public List<String> missingSettings() {
    return settings.missing();
  }

  @Override
  public long run() throws IOException {
    BucketGarbage garbage = BucketGarbage.of(archive, part);
    // The lease comes first, or another restore could fill a domain that this one takes for new.
    lease = records.lease(name);
    try {
      boolean isNew =
          gateway
              .domains()
              .create(name, part.options().replicas(), part.options().noindex().orElse(false));
      isUntouched = !isNew;
      return (isNew ? 0 : repair()) + fill(isNew, garbage);
    } finally {
      if (lease.isPresent()) {
        lease.get().close();
      }
    }
  }

  private long repair() throws IOException {
    Optional<String> creation =
        gateway.domains().list(name).lines().stream().findFirst().map(DomainLine::creation);
    return new DomainRepair(gateway, name).run(creation, archive, part.pieces());
  }

  private long fill(boolean isNew, BucketGarbage garbage) throws IOException {
    long before = isNew ? 0 : entriesIn(replicas());
    long begin = isNew ? 0 : part.isBucket() ? storedInBucket(garbage) : stored(garbage);
    if (begin > 0 && !part.isBucket() && before < begin) {
      requireNoGap(begin);
    }
    if (begin > 0 && begin < part.entries() && part.isBucket()) {
      settings.prepareForMoreEntries();
    }
    if (begin == 0) {
      settings.restoreBeforeEntries(isNew);
    }
    done = begin;
    farthest = begin;
    counted = begin;
    progress.begin(begin, part.entries());
    try {
      int maxBatchedValue = new ClusterEntries(gateway).maxBatchedValue(name);
      while (!gateway.retrying("a write to " + name, () -> sendRest(garbage, maxBatchedValue))) {
        // An attempt that made progress before it failed starts a new deadline.
      }
      if (restored > 0 || isContinued) {
        // An earlier attempt may have left doubled entries already.
        requireNoneDoubled(
            Math.min(before + restored, isContinued ? part.entries() : Long.MAX_VALUE));
      }
      settings.restoreAfterEntries(begin == 0 || isContinued || restored > 0);
      return restored;
    } finally {
      progress.clear();
    }
  }

  /** Lists the domain only if it has more entries than expected, as after another writer. */
  private void requireNoneDoubled(long expected) throws IOException {
    if (entriesIn(replicas()) <= expected) {
      return;
    }
    DomainPosition first = DomainPosition.at(gateway.policies().of(name).expired(), 1);
    long doubled = DoubledEntries.count(archive, part, listFrom(first).heads());
    if (doubled > 0) {
      throw CommandFailure.failed(
          ("it has %d entries twice, as after two restores at the same time; delete it and"
                  + " restore it again, or use --as")
              .formatted(doubled));
    }
  }

  /** Returns whether all entries are stored. Throws a temporary failure only without progress. */
  private boolean sendRest(BucketGarbage garbage, int maxBatchedValue) throws IOException {
    try {
      done = isInterrupted ? stored(garbage) : done;
      Runnable guard = () -> lease.ifPresent(Lease::checkOrRetry);
      send(garbage, new ClusterEntries(gateway).sinkOf(name, maxBatchedValue, guard));
      return true;
    } catch (CommandFailure e) {
      isInterrupted = true;
      if (!e.isTemporary() || done <= farthest) {
        throw e;
      }
      return false;
    } finally {
      farthest = Math.max(farthest, done);
    }
  }

  private void send(BucketGarbage garbage, EntrySink sink) throws IOException {
    try (sink;
        BackupEntries entries = new BackupEntries(archive, part.pieces(), done)) {
      for (Optional<Entry> next = entries.next(); next.isPresent(); next = entries.next()) {
        if (erased.test(next.get()) || garbage.isRemovable(entries.position())) {
          continue;
        }
        count(entries);
        sink.add(next.get());
        progress.update(entries.position());
      }
      sink.flush();
    } finally {
      done += sink.stored();
    }
  }

  /** Counts the next entry, unless an earlier attempt has counted it. */
  private void count(BackupEntries entries) {
    if (entries.position() > counted) {
      counted = entries.position();
      restored++;
      isUntouched = false;
    }
  }

  /** Returns the number of the backup's entries that the domain holds. */
  private long stored(BucketGarbage garbage) throws IOException {
    List<ReplicaRow> replicas = replicas();
    Map<Long, Long> last = maxPerChunk(replicas, ReplicaRow::last).descendingMap();
    for (Map.Entry<Long, Long> chunk : last.entrySet()) {
      Optional<Listed> end = lastEntry(chunk.getKey(), chunk.getValue());
      if (end.isPresent()) {
        OptionalLong position = positionOf(end.get(), part.isBucket() ? done : entriesIn(replicas));
        return position.isEmpty() && part.isBucket()
            ? storedInBucket(garbage)
            : position.orElseThrow(DomainRestore::otherData);
      }
    }
    return 0;
  }

  /** Like {@link #stored}, but lists the whole bucket, and fails if it has a gap. */
  private long storedInBucket(BucketGarbage garbage) throws IOException {
    long expired = gateway.policies().of(name).expired();
    RestoredBucket bucket =
        new RestoredBucket(archive, part, listFrom(DomainPosition.at(expired, 1)).heads());
    long end = bucket.end().orElseThrow(DomainRestore::otherData);
    requireNoneMissing(bucket.missing(garbage, erased, expired > 0), expired);
    return end;
  }

  private static CommandFailure otherData() {
    return CommandFailure.failed(
        "it contains other data, or has no entry in common with this backup any more; use --as to restore under another name");
  }

  private List<ReplicaRow> replicas() {
    return gateway.domains().replicasOf(name);
  }

  private static NavigableMap<Long, Long> maxPerChunk(
      List<ReplicaRow> replicas, Function<ReplicaRow, Long> field) {
    return replicas.stream()
        .collect(Collectors.toMap(ReplicaRow::chunk, field, Math::max, TreeMap::new));
  }

  private static long entriesIn(List<ReplicaRow> replicas) {
    return maxPerChunk(replicas, ReplicaRow::numEntries).values().stream().mapToLong(n -> n).sum();
  }

  /**
   * Fails if the domain has fewer entries than the backup up to a position, not counting erased and
   * expired ones. A gap cannot be filled, as entries are only appended.
   */
  private void requireNoGap(long end) throws IOException {
    long expired = gateway.policies().of(name).expired();
    DomainPosition first = DomainPosition.at(expired, 1);
    long missing = 0;
    try (EntrySource domain = listFrom(first).heads();
        BackupEntries backup = new BackupEntries(archive, part.pieces(), 0)) {
      Optional<EntryId> previous = Optional.empty();
      Optional<Entry> held = domain.next();
      for (Optional<Entry> saved = backup.next();
          saved.isPresent() && backup.position() <= end;
          saved = backup.next()) {
        if (held.isPresent() && mayBeSame(held.get(), saved.get())) {
          previous = held.map(Entry::id);
          held = domain.next();
        } else if ((expired == 0 || previous.isPresent()) && !erased.test(saved.get())) {
          missing++;
        }
      }
      // After an entry that this backup lacks, only the numbers are compared.
      for (; held.isPresent(); held = domain.next()) {
        missing -= erased.test(held.get()) ? 0 : 1;
      }
    }
    requireNoneMissing(missing, expired);
  }

  private void requireNoneMissing(long missing, long expired) {
    // Chunks that expired meanwhile look like a gap.
    if (missing > 0 && gateway.policies().of(name).expired() == expired) {
      throw CommandFailure.failed(
          ("%d entries are missing before its last one, as after a restore from a damaged"
                  + " backup; use --as to restore everything under another name")
              .formatted(missing));
    }
  }

  private EntryListing listFrom(DomainPosition from) {
    return new EntryListing(gateway, name).from(from);
  }

  private static boolean isSame(Entry one, Entry other) {
    return one.id().equals(other.id()) && Arrays.equals(one.key(), other.key());
  }

  /** A restored entry gets another id if its own is taken. */
  private static boolean mayBeSame(Entry one, Entry other) {
    return one.id().mayBeAliasOf(other.id()) && Arrays.equals(one.key(), other.key());
  }

  /** Returns the last entry from a chunk on. Lists only the end of the chunk if possible. */
  private Optional<Listed> lastEntry(long chunk, long last) throws IOException {
    AtomicReference<Listed> found = new AtomicReference<>();
    for (long back = 8; found.get() == null; back *= 100) {
      long from = Math.max(1, last - back);
      listFrom(DomainPosition.at(chunk, from)).readToEnd(found::set);
      if (from == 1) {
        break;
      }
    }
    return Optional.ofNullable(found.get());
  }

  /**
   * Returns the position of an entry in the backup, which is near a given one. Reads one object if
   * that position is exact.
   */
  private OptionalLong positionOf(Listed listed, long near) throws IOException {
    Entry entry = listed.head();
    if (near > 0 && near <= part.entries()) {
      try (BackupEntries entries = new BackupEntries(archive, part.pieces(), near - 1)) {
        if (entries.next().filter(saved -> isSame(saved, entry)).isPresent()) {
          return OptionalLong.of(entries.position());
        }
      }
    }
    long position = 0;
    for (Piece piece : part.pieces()) {
      if (position + piece.entries() > near - MAX_COUNT_ERROR) {
        break;
      }
      position += piece.entries();
    }
    OptionalLong alias = OptionalLong.empty();
    try (BackupEntries entries = new BackupEntries(archive, part.pieces(), position)) {
      for (Optional<Entry> next = entries.next(); next.isPresent(); next = entries.next()) {
        Entry saved = next.get();
        if (isSame(saved, entry)) {
          return OptionalLong.of(entries.position());
        } else if (mayBeSame(saved, entry) && listed.sha256().equals(Optional.of(sha256(saved)))) {
          alias = OptionalLong.of(entries.position());
        }
      }
    }
    return alias;
  }

  private static String sha256(Entry entry) throws IOException {
    MessageDigest digest = Digests.sha256();
    entry.copyValueTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
    return HexFormat.of().formatHex(digest.digest());
  }
}
