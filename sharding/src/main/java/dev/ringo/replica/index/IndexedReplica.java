package dev.ringo.replica.index;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.journal.EntryFile;
import dev.ringo.objects.search.IndexedEntry;
import dev.ringo.objects.search.Positions;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.storage.log.EntryStore;
import dev.ringo.storage.log.FileEntries;
import dev.ringo.storage.log.StoredLog;
import dev.ringo.storage.lsm.Source;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the entries of a source of the key index, without loading its replica. Thread-safe. */
final class IndexedReplica implements AutoCloseable {
  /** The read-ahead for an entry of unknown length. */
  private static final int HEAD_BYTES = 4096;

  private final IndexedNode node;
  private final Source source;
  private final Optional<EntryFile> file;
  private final Runnable onMoved;

  /**
   * @param onMoved called if a read fails because the replica has the entry at another offset
   */
  IndexedReplica(IndexedNode node, Source source, Runnable onMoved) {
    this.onMoved = onMoved;
    this.node = node;
    this.source = source;
    this.file = node.dataFile(source.chunk());
    file.ifPresent(data -> data.pin(source.identity().dataFile()));
  }

  static boolean isIndexable(PublishedReplica replica) {
    return replica.isClosed() && !replica.info().isTable();
  }

  static Source.Identity identityOf(PublishedReplica replica) {
    return new Source.Identity(replica.replica().number(), replica.dataFileId(), replica.seal());
  }

  /** Returns the published replica that the source was read from. */
  Optional<PublishedReplica> published() {
    return node.replicaOf(source.chunk())
        .filter(replica -> identityOf(replica).equals(source.identity()));
  }

  /** See {@link SealedKeyIndex.View#read}. Damage is recorded, so that it is repaired. */
  Optional<byte[]> read(byte[] key, long index, long offset, int length) {
    return read(
        key, index, offset, () -> file.isPresent() ? readFile(offset, length) : readMemory(index));
  }

  /** See {@link dev.ringo.objects.search.IndexSearch.Index#readHead}. */
  Optional<byte[]> readHead(IndexedEntry indexed) {
    long index = Positions.indexOf(indexed.position());
    return read(
        indexed.key(),
        index,
        indexed.offset(),
        () -> {
          EntryScan entry = file.isPresent() ? readFile(indexed.offset(), true) : readMemory(index);
          entry = entry.head();
          entry.next();
          if (!entry.frame().isIntact()
              && published().filter(it -> it.stored().damage().isUnfound(index)).isPresent()) {
            entry = entry.withoutDamagedValue();
          }
          if (!entry.frame().has(Frame.ERASED)
              && entry.frame().id().value() != indexed.summary().id()) {
            throw new DamagedEntryException(indexed.offset(), "entry " + index + " has another id");
          }
          return entry;
        });
  }

  private Optional<byte[]> read(byte[] key, long index, long offset, Supplier<EntryScan> reader) {
    try {
      EntryScan entry = reader.get();
      if (entry.frame().has(Frame.ERASED)) {
        return Optional.empty();
      } else if (entry.frame().has(Frame.SKIP) || !entry.frame().hasKey(key)) {
        throw new DamagedEntryException(offset, "entry " + index + " has another key");
      }
      return Optional.of(entry.forReader());
    } catch (DamagedEntryException e) {
      published().ifPresent(replica -> recordDamage(replica.stored(), index, offset));
      throw e;
    }
  }

  private void recordDamage(StoredLog log, long index, long offset) {
    if (log.isOnDisk() && log.offsetOf(index) != offset) {
      onMoved.run();
    } else if (!log.damage().has(index)) {
      log.check(index, index);
      if (log.damage().has(index)) {
        node.onDamage(source.chunk());
      }
    }
  }

  private EntryScan readFile(long offset, int length) {
    try {
      EntryScan entry = new EntryScan(file.orElseThrow().read(offset, length), 0);
      if (!entry.next() || entry.end() != length) {
        throw new DamagedEntryException(offset, "unexpected length");
      }
      return entry;
    } catch (UncheckedIOException e) {
      throw new DamagedEntryException(offset, e.getMessage());
    }
  }

  private EntryScan readFile(long offset, boolean onlyHead) {
    EntryStore.Reader reader = new FileEntries(file.orElseThrow()).reader(HEAD_BYTES);
    EntryScan entry = onlyHead ? reader.headAt(offset) : reader.at(offset);
    entry.next();
    return entry;
  }

  private EntryScan readMemory(long index) {
    return published()
        .orElseThrow(() -> new DamagedEntryException(0, "the replica is gone"))
        .stored()
        .entryAt(index);
  }

  @Override
  public void close() {
    try {
      file.ifPresent(EntryFile::close);
    } catch (UncheckedIOException e) {
      // The file was only read, so nothing is lost.
    }
  }
}
