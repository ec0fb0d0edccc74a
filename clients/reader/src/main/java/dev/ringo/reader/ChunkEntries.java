package dev.ringo.reader;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.format.file.EntryReader;
import dev.ringo.format.file.ErasureList;
import dev.ringo.format.file.StoredValue;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.ring.DomainName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The entries of a chunk, read from its best copy. Those that it lacks come from another one.
 *
 * <p>A closed copy has all entries. Without one, the copy whose log has the newest end is the best,
 * as for an election of an owner.
 */
final class ChunkEntries implements EntryStreams.Source {

  /** A copy whose events are read, and the shape of its log. */
  private record Copy(ChunkFile file, EpochRuns shape) {}

  private final NodeFiles files;
  private final ChunkPart part;
  private final DomainName domain;
  private final Consumer<String> missing;
  private final List<Path> directories;
  private final ErasureList erased = new ErasureList();

  /** Copies that nothing was read of yet. */
  private final List<Path> unread;

  private final List<CopyCursor> cursors = new ArrayList<>();

  /** All copies that are open, to be closed. */
  private final List<ChunkFile> open = new ArrayList<>();

  private final Optional<Copy> best;
  private final Optional<ChunkInfo> info;
  private CopyCursor current;

  /** The next entry, from 1. */
  private long index = 1;

  /** The first of the entries before the index that no copy has; 0 if there are none. */
  private long firstMissing;

  ChunkEntries(NodeFiles files, ChunkPart part, DomainName domain, Consumer<String> missing)
      throws IOException {
    this.files = files;
    this.part = part;
    this.domain = domain;
    this.missing = missing;
    this.directories = files.copiesOf(domain, part.number());
    this.unread = new ArrayList<>(directories);
    for (Path node : files.nodes()) {
      erased.addThoseOf(node);
    }
    best = findBest();
    info = open.stream().flatMap(file -> file.info().stream()).findFirst();
  }

  private Optional<Copy> findBest() {
    List<Copy> found = new ArrayList<>();
    while (!unread.isEmpty() && found.stream().noneMatch(copy -> copy.file().log().isClosed())) {
      read().ifPresent(found::add);
    }
    Optional<Copy> newest =
        found.stream()
            .max(
                Comparator.comparing((Copy copy) -> copy.file().log().isClosed())
                    .thenComparing(copy -> copy.shape().lastPosition()));
    newest.ifPresent(copy -> current = cursorOf(copy, copy));
    found.stream()
        .filter(copy -> !copy.equals(newest.get()))
        .forEach(copy -> cursorOf(copy, newest.get()));
    return newest;
  }

  /** Reads the next copy; empty if it cannot be read, or was dropped. */
  private Optional<Copy> read() {
    try {
      ChunkFile file = ChunkFile.read(unread.remove(0), progress -> {});
      open.add(file);
      return Optional.of(new Copy(file, file.shape()))
          .filter(copy -> file.info().isPresent() || copy.shape().last() > 0);
    } catch (IOException | RuntimeException e) {
      // Another copy may have all entries, and otherwise they are reported.
      return Optional.empty();
    }
  }

  private CopyCursor cursorOf(Copy copy, Copy ofBest) {
    long end = ofBest.shape().last();
    CopyCursor cursor = new CopyCursor(copy.file(), copy.shape().commonWith(ofBest.shape()), end);
    cursors.add(cursor);
    return cursor;
  }

  @Override
  public Optional<Entry> next() throws IOException {
    if (best.isEmpty()) {
      reportChunk(directories.isEmpty() ? "has no replica" : "has no readable replica");
      return Optional.empty();
    }
    while (true) {
      OptionalLong lost = current.moveTo(index);
      if (lost.isEmpty()) {
        reportMissing();
        Optional<EntryReader.Entry> entry = current.entry();
        if (entry.isEmpty()) {
          reportEnd();
          return Optional.empty();
        }
        index = entry.get().index() + 1;
        if (!isErased(entry.get())) {
          return Optional.of(new StoredEntry(entry.get()));
        }
      } else {
        index = lost.getAsLong();
        if (!moveToAnotherCopy()) {
          firstMissing = firstMissing == 0 ? index : firstMissing;
          index++;
        }
      }
    }
  }

  /** Goes on with a copy that has the entry at the index, or knows that it is no user's. */
  private boolean moveToAnotherCopy() throws IOException {
    while (!unread.isEmpty()) {
      read().ifPresent(copy -> cursorOf(copy, best.get()));
    }
    for (CopyCursor cursor : cursors) {
      if (cursor.moveTo(index).orElse(0) != index) {
        current = cursor;
        return true;
      }
    }
    return false;
  }

  private boolean isErased(EntryReader.Entry entry) {
    return info.isPresent() && erased.isErased(info.get(), entry.frame());
  }

  private void reportMissing() {
    if (firstMissing > 0) {
      long first = firstMissing;
      firstMissing = 0;
      reportChunk(
          "%s damaged or missing in all %d replicas"
              .formatted(
                  first == index - 1
                      ? "entry " + first + " is"
                      : "entries " + first + " to " + (index - 1) + " are",
                  directories.size()));
    }
  }

  /**
   * Reports a missing seal if a later chunk exists, which is only created after the seal. Reports
   * that there must be another chunk, if none was there when the reader began or now.
   */
  private void reportEnd() {
    ReplicaLog log = best.get().file().log();
    if (!part.isLast() && !log.isClosed() && !log.end().isSealed()) {
      reportChunk("may be missing entries from " + index + " on, as no replica reaches its end");
    }
    boolean hasNext = part.isLast() && log.isClosed();
    if (hasNext && files.copiesOf(domain, part.number() + 1).isEmpty()) {
      missing.accept(
          "%s: the chunks from %d on have no replica in %s"
              .formatted(domain, part.number() + 1, part.nodes()));
    }
  }

  private void reportChunk(String what) {
    missing.accept("%s chunk %d: %s in %s".formatted(domain, part.number(), what, part.nodes()));
  }

  @Override
  public void close() throws IOException {
    for (ChunkFile file : open) {
      file.close();
    }
  }

  /** An entry whose long value any of the copies may have. */
  private final class StoredEntry implements Entry {

    private final EntryReader.Entry entry;

    StoredEntry(EntryReader.Entry entry) {
      this.entry = entry;
    }

    @Override
    public String id() {
      return entry.id().toString();
    }

    @Override
    public Instant time() {
      return Instant.ofEpochSecond(entry.time());
    }

    @Override
    public byte[] key() {
      return entry.key();
    }

    @Override
    public byte[] value() {
      return entry.external().isPresent() ? longValue(entry.external().get()) : entry.value();
    }

    private byte[] longValue(StoredValue value) {
      String wrong = "";
      for (Path directory : directories) {
        try {
          return value.in(directory).bytes();
        } catch (DamagedEntryException | UncheckedIOException e) {
          wrong = e.getMessage();
        }
      }
      throw new UncheckedIOException(
          new IOException(
              ("%s chunk %d: the large value of entry %d is damaged or missing in all replicas:"
            + " %s")
                  .formatted(domain, part.number(), entry.index(), wrong)));
    }
  }
}
