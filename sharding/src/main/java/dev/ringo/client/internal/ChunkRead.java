package dev.ringo.client.internal;

import dev.ringo.client.ScanCursor;
import dev.ringo.client.ScanResult;
import dev.ringo.client.Value;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryId;
import dev.ringo.format.EntryScan;
import dev.ringo.replica.CopyReader.ReadReply;
import dev.ringo.replica.KeyPage;
import dev.ringo.client.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

sealed interface ChunkRead {

  /** The answer of one chunk to a get or a search for keys in its domain. */
  sealed interface Answer extends ChunkRead {

    /** Returns the least number of chunks that the domain has. */
    long chunks();

    /** Whether a missing node may have more values or keys. */
    boolean mayLack();
  }

  /**
   * Some values of the key, and the place where the chunk has more.
   *
   * @param next the index from which to continue, 0 if there are no more
   * @param upTo the last index that was searched
   */
  record Some(List<Value> values, long next, long upTo, long chunks, boolean mayLack)
      implements Answer {

    /** Adds the values that follow, or returns the failure to read them. */
    ChunkRead with(ChunkRead rest) {
      if (rest instanceof Some more) {
        List<Value> all = new ArrayList<>(values);
        all.addAll(more.values);
        return new Some(all, more.next, more.upTo, more.chunks, more.mayLack);
      }
      return rest;
    }
  }

  record Keys(KeyPage page, long chunks, boolean mayLack) implements Answer {}

  /**
   * Some entries of the log, and the place where it has more.
   *
   * @param next the index from which to continue, 0 if there are no more
   * @param upTo the last index that was searched
   * @param chunks how many chunks the domain has at least
   */
  record Scanned(List<ScanResult.Entry> entries, long next, long upTo, long chunks)
      implements ChunkRead {}

  record Failed(Failure failure) implements ChunkRead {}

  /**
   * Returns the empty answer for an expired chunk.
   *
   * @param chunks how many chunks the domain has at least
   */
  static ChunkRead nothing(ReadRequest read, long chunks) {
    long upTo = read.from() - 1;
    return switch (read.wanted().kind()) {
      case KEY -> new Some(List.of(), 0, upTo, chunks, false);
      case ALL -> new Scanned(List.of(), 0, upTo, chunks);
      case KEYS -> new Keys(new KeyPage(List.of(), false), chunks, false);
    };
  }

  /** Decodes a reply and checks its CRCs; empty if the reply was damaged on its way. */
  static Optional<ChunkRead> of(ReadRequest read, ReadReply reply) {
    try {
      return Optional.of(
          switch (read.wanted().kind()) {
            case KEY -> valuesIn(read, reply);
            case ALL -> entriesIn(read, reply);
            case KEYS -> new Keys(KeyPage.of(reply), reply.chunks(), reply.mayLack());
          });
    } catch (DamagedEntryException e) {
      return Optional.empty();
    }
  }

  private static ChunkRead valuesIn(ReadRequest read, ReadReply reply) {
    List<Value> values = new ArrayList<>(reply.frames().size());
    for (byte[] bytes : reply.frames()) {
      values.add(valueOf(read, scanOf(bytes)));
    }
    return new Some(values, reply.next(), reply.upTo(), reply.chunks(), reply.mayLack());
  }

  /** Decodes a reply with one item for each index; the item of an unwanted entry is empty. */
  private static ChunkRead entriesIn(ReadRequest read, ReadReply reply) {
    List<ScanResult.Entry> entries = new ArrayList<>();
    long index = read.from();
    for (byte[] bytes : reply.frames()) {
      index++;
      if (bytes.length > 0) {
        EntryScan scan = scanOf(bytes);
        entries.add(
            new ScanResult.Entry(
                scan.frame().key(), valueOf(read, scan), new ScanCursor(read.number(), index)));
      }
    }
    return new Scanned(entries, reply.next(), reply.upTo(), reply.chunks());
  }

  private static EntryScan scanOf(byte[] bytes) {
    EntryScan scan = new EntryScan(bytes, 0);
    scan.next();
    return scan;
  }

  private static Value valueOf(ReadRequest read, EntryScan scan) {
    EntryId id = scan.frame().id();
    return scan.externalValue()
        .map(external -> new Value(id, read.chunk(), external))
        .orElseGet(() -> new Value(id, scan.frame().value()));
  }
}
