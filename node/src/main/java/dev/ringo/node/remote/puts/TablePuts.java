package dev.ringo.node.remote.puts;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.ringo.model.TimeToLive;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.node.pipeline.Pipeline;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import dev.ringo.node.remote.Paths;
import dev.ringo.node.remote.Query;
import dev.ringo.node.remote.Request;
import dev.ringo.node.remote.Resumable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Puts of items into a table. The last item with a key wins.
 *
 * <p>A stalled gateway may write the items that it was sent at any later time, even after the next
 * import. So each write requires the version that its key was last seen with, at first none. A
 * conflict tells the current version, even to a token that may not read, and the item is resent.
 */
public final class TablePuts implements Puts {

  /** A version that no key ever has. */
  private static final String NEVER = "\"999999999999999999\"";

  /** The errors of a gateway of 0.3.0, which takes a batch for an attempt to create the table. */
  private static final Set<String> TAKEN_FOR_CREATION = Set.of("bad-parameter", "forbidden");

  /**
   * The number of conflicts after which an item is sent without a condition. Late writes cannot
   * cause so many, so a program keeps changing the key, and would hold the import up.
   */
  private static final int MAX_CONFLICTS = 8;

  /** An item, and what the replies have told about its key. */
  private static final class Row {
    private final Item item;

    /** The last known version of the key; 0 for no value. */
    private long version;

    private int conflicts;

    Row(Item item) {
      this.item = item;
    }

    void onConflict(long current) {
      version = current;
      conflicts++;
    }

    Optional<Long> condition() {
      return conflicts < MAX_CONFLICTS ? Optional.of(version) : Optional.empty();
    }
  }

  private final Cluster cluster;
  private final Name table;
  private final Stored stored;

  /** If present, keys keep their values, and it gets their items. */
  private final Optional<Stored> existing;

  public TablePuts(Cluster cluster, Name table, Stored stored) {
    this(cluster, table, stored, Optional.empty());
  }

  TablePuts(Cluster cluster, Name table, Stored stored, Optional<Stored> existing) {
    this.existing = existing;
    this.cluster = cluster;
    this.table = table;
    this.stored = stored;
  }

  /**
   * Whether the name belongs to a table. Tries a deletion whose condition never holds, as a token
   * may have permission to write but not to read.
   */
  public static boolean isTable(Cluster cluster, Name name) {
    String path = Paths.TABLES + name + "/import";
    try {
      cluster.retrying(
          "the type of " + name,
          () -> cluster.request("DELETE", path).with("If-Match", NEVER).text());
      return true;
    } catch (CommandFailure e) {
      if (e.isTemporary()) {
        throw e;
      }
      return e.exitCode() == ExitCode.CONFLICT;
    }
  }

  /** Sends only the last item of each key, so that a retry cannot bring an earlier value back. */
  @Override
  public void batch(List<Item> items) throws IOException {
    Map<ByteBuffer, Row> pending = new LinkedHashMap<>();
    for (Item item : items) {
      pending.remove(item.keyBuffer());
      pending.put(item.keyBuffer(), new Row(item));
    }
    Map<ByteBuffer, Item> kept = new ConcurrentHashMap<>();
    try {
      Resumable.run(
          cluster,
          "a write to " + table,
          onProgress -> {
            while (!pending.isEmpty()) {
              send(pending, kept, onProgress);
            }
          });
    } finally {
      report(items.stream().filter(it -> !pending.containsKey(it.keyBuffer())).toList(), kept);
    }
  }

  private void report(List<Item> done, Map<ByteBuffer, Item> kept) throws IOException {
    stored.items(done.stream().filter(it -> !kept.containsKey(it.keyBuffer())).toList());
    if (existing.isPresent()) {
      existing.get().items(List.copyOf(kept.values()));
    }
  }

  /**
   * Sends items once, and removes those that are done. Those that set no key go to {@code kept}.
   */
  private void send(Map<ByteBuffer, Row> pending, Map<ByteBuffer, Item> kept, Runnable onProgress)
      throws IOException {
    List<Row> rows = List.copyOf(pending.values());
    List<Item> items = rows.stream().map(row -> row.item).toList();
    Pipeline.Results<Item> onStored =
        item -> {
          pending.remove(item.keyBuffer());
          onProgress.run();
        };
    Request request =
        cluster.post(Paths.TABLES + table + "?batch").with("Content-Type", BatchRequest.LINES);
    existing.ifPresent(any -> request.with("If-None-Match", "*"));
    BatchRequest.Outcome outcome;
    try {
      outcome =
          BatchRequest.send(
              request, items, (item, line) -> writeFields(pending.get(item.keyBuffer()), line));
    } catch (CommandFailure e) {
      if (!TAKEN_FOR_CREATION.contains(e.code())) {
        throw e;
      } else if (items.stream().anyMatch(it -> it.deadline().isPresent())) {
        // Single puts would store keys that never expire.
        throw e.withHint(" (keys with a deadline need release 0.4.0 on all nodes)");
      }
      try (Pipeline<Item> puts = new Pipeline<>(Pipeline.SMALL_REQUESTS, onStored)) {
        for (Row row : rows) {
          puts.submit(() -> put(row, kept));
        }
        puts.awaitAll();
      }
      return;
    }
    for (Item item : outcome.stored()) {
      onStored.add(item);
    }
    for (Map.Entry<Item, Long> conflict : outcome.existing().entrySet()) {
      Item item = conflict.getKey();
      if (existing.isPresent()) {
        kept.put(item.keyBuffer(), item);
        onStored.add(item);
      } else {
        pending.get(item.keyBuffer()).onConflict(conflict.getValue());
      }
    }
    if (!outcome.failures().isEmpty()) {
      throw outcome.failures().get(0);
    }
  }

  private void writeFields(Row row, JsonGenerator line) throws IOException {
    Item item = row.item;
    if (existing.isEmpty() && row.condition().isPresent()) {
      line.writeNumberField("if_version", row.condition().get());
    }
    if (item.deadline().isPresent()) {
      line.writeStringField("deadline", item.deadline().get().toString());
    } else if (item.ttl() == TimeToLive.Rule.NONE) {
      line.writeStringField("ttl", "none");
    }
  }

  @Override
  public void single(Item item) throws IOException {
    Map<ByteBuffer, Item> kept = new HashMap<>();
    report(List.of(put(new Row(item), kept)), kept);
  }

  private Item put(Row row, Map<ByteBuffer, Item> kept) {
    Item item = row.item;
    try {
      while (!cluster.retrying("a write to " + table, () -> tryPut(row))) {
        if (existing.isPresent()) {
          kept.put(item.keyBuffer(), item);
          break;
        }
      }
      return item;
    } catch (CommandFailure e) {
      throw e.withSubject(item.name());
    }
  }

  /** Sends a row once, and returns whether its condition held. */
  private boolean tryPut(Row row) {
    Item item = row.item;
    Query ttl =
        item.ttl() == TimeToLive.Rule.NONE
            ? new Query().with("ttl", "none")
            : new Query().withAny("deadline", item.deadline());
    Request request =
        cluster.request("PUT", Paths.TABLES + table + "/" + Name.of(item.key()) + ttl);
    row.condition().ifPresent(request::ifVersion);
    if (!request.trySet(item::send)) {
      row.onConflict(request.version());
      return false;
    }
    item.deadline().ifPresent(any -> request.requireTermsApplied());
    return true;
  }
}
