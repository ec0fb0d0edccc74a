package dev.ringo.node.bulk;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Json;
import dev.ringo.node.cli.Progress;
import dev.ringo.node.cli.remote.Reply;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The import of a source's items. Records acknowledged items before it sends further ones. */
final class Importer {

  static final int BATCH_ITEMS = 500;
  static final int BATCH_BYTES = 4 << 20;
  private static final long SAVE_INTERVAL_NANOS = 1_000_000_000;

  private static final long LONG_AGO = 1;
  private static final String IMPORT = "import";
  private static final String OK = "ok";
  private static final String SENT = "sent";
  private static final String CONTENTS = "contents";

  private final String domain;
  private final String creation;
  private final String sourceName;
  private final String importId;
  private final ImportSource source;
  private final StateFile state;
  private final Puts puts;
  private final DuplicateCheck duplicates;
  private final Progress progress;

  /** Digests of the items that were stored after the saved position, by the items' names. */
  private final Map<String, String> storedBefore = new HashMap<>();

  private final List<Item> batch = new ArrayList<>();
  private long batchBytes;
  private final long begin;
  private final long before;
  private long done;
  private long savedNanos = System.nanoTime();

  /** The position before the first item, until the first request writes it to the state file. */
  private Map<String, Object> beginning = Map.of();

  private long changed;
  private long skipped;

  /** Continues after the saved lines of the state file, or begins if there are none. */
  Importer(
      Destination destination,
      String sourceName,
      ImportSource source,
      StateFile state,
      DuplicateCheck duplicates,
      List<? extends Map<?, ?>> saved) {
    this.domain = destination.name();
    this.creation = destination.creation();
    this.sourceName = sourceName;
    this.source = source;
    this.state = state;
    this.duplicates = duplicates;
    Object savedId = saved.isEmpty() ? null : saved.get(0).get(IMPORT);
    this.importId = savedId == null ? UUID.randomUUID().toString() : savedId.toString();
    this.puts = destination.puts(importId, this::stored);
    this.progress = new Progress(Progress.Unit.BYTES);
    this.begin = source.done();
    this.before = storedItems(saved);
    this.done = before;
    if (saved.isEmpty()) {
      beginning = source.position();
    } else {
      readRecords(saved.subList(1, saved.size()));
    }
  }

  /** Returns the number of stored items in a state file. */
  static long storedItems(List<? extends Map<?, ?>> saved) {
    return saved.isEmpty()
        ? 0
        : Reply.number(saved.get(0), "items")
            + saved.stream().filter(record -> record.containsKey(OK)).count();
  }

  private void readRecords(List<? extends Map<?, ?>> records) {
    long sent = 0;
    for (Map<?, ?> record : records) {
      if (record.containsKey(OK)) {
        storedBefore.put(String.valueOf(record.get(OK)), String.valueOf(record.get(CONTENTS)));
      } else if (record.containsKey(SENT)) {
        // The items may have been stored by the first of several attempts.
        long time = Reply.number(record, SENT);
        puts.expectRepetitions();
        sent = sent == 0 ? time : Math.min(sent, time);
      }
    }
    if (sent > 0 && DuplicateCheck.isExpired(Instant.ofEpochSecond(sent))) {
      duplicates.onExpiredRequest();
    }
  }

  private static long now() {
    return System.currentTimeMillis() / 1000;
  }

  void run() throws IOException {
    progress.begin(begin, progress.isShown() ? source.total() : 0);
    try {
      for (Optional<Item> item = next(); item.isPresent(); item = next()) {
        add(item.get());
      }
      sendBatch();
      storedBefore.clear();
      save();
    } finally {
      progress.clear();
      if (skipped > 0) {
        System.err.printf("ringo import: skipped %d items that were already stored%n", skipped);
      }
      if (changed > 0) {
        System.err.println(
            "ringo import: "
                + changed
                + " items have changed since they were stored: they are stored"
                + " again, and the earlier entries stay");
      }
    }
  }

  /** Reads the next item. If the item is invalid, puts the items before it first. */
  private Optional<Item> next() throws IOException {
    try {
      return source.next();
    } catch (CommandFailure e) {
      sendBatch();
      throw e;
    }
  }

  private void add(Item item) throws IOException {
    String contents = storedBefore.remove(item.name());
    if (contents != null && contents.equals(item.digest(domain, importId))) {
      return;
    }
    changed += contents == null ? 0 : 1;
    if (duplicates.skips(item)) {
      skip(item);
      return;
    } else if (item.isLarge()) {
      sendBatch();
      recordSent(now());
      puts.single(item);
      recordSent(0);
    } else {
      batch.add(item);
      batchBytes += item.key().length + item.value().length;
      if (batch.size() < BATCH_ITEMS && batchBytes < BATCH_BYTES) {
        return;
      }
      sendBatch();
    }
    if (System.nanoTime() - savedNanos > SAVE_INTERVAL_NANOS) {
      save();
    }
  }

  private void skip(Item item) throws IOException {
    skipped++;
    if (!beginning.isEmpty() && batch.isEmpty()) {
      // No state is written yet, so a run that is interrupted here still looks like a lost one.
      beginning = source.position();
      done++;
      progress.update(source.done());
    } else {
      // Marks the following items as doubtful, in case the run is interrupted.
      createState();
      state.record(Map.of(SENT, LONG_AGO));
      stored(item);
    }
  }

  private void createState() throws IOException {
    if (!beginning.isEmpty()) {
      write(beginning);
    }
  }

  private void sendBatch() throws IOException {
    if (!batch.isEmpty()) {
      recordSent(now());
      puts.batch(batch);
      recordSent(0);
    }
    batch.clear();
    batchBytes = 0;
  }

  /** Records the send time of the request in flight, or 0 if there is none. */
  private void recordSent(long time) throws IOException {
    createState();
    state.record(Map.of(SENT, time));
    if (time > 0) {
      state.sync();
    }
  }

  private void stored(Item item) throws IOException {
    state.record(Map.of(OK, item.name(), CONTENTS, item.digest(domain, importId)));
    done++;
    progress.update(source.done());
  }

  /** Saves the position, unless items after it are known to be stored. */
  private void save() throws IOException {
    if (storedBefore.isEmpty()) {
      write(source.position());
    }
  }

  private void write(Map<String, Object> position) throws IOException {
    beginning = Map.of();
    Map<String, Object> fields =
        Json.object("domain", domain, "creation", creation, "source", sourceName, IMPORT, importId);
    fields.put("form", source.format());
    fields.put("items", done);
    fields.putAll(position);
    state.write(fields);
    savedNanos = System.nanoTime();
  }

  /** Whether the import has a state file but has stored nothing. */
  boolean leavesAnEmptyState() {
    return beginning.isEmpty() && done == 0;
  }

  long imported() {
    return done - before - skipped;
  }

  long total() {
    return done;
  }
}
