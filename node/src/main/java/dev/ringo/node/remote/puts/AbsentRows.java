package dev.ringo.node.remote.puts;

import dev.ringo.format.Metadata;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Adds rows to a table in batches, and overwrites no value. Not thread-safe. */
public final class AbsentRows {

  private static final int BATCH_ROWS = 2000;
  private static final int BATCH_BYTES = 4 << 20;

  private final TablePuts puts;
  private final List<Item> batch = new ArrayList<>();
  private long batchBytes;

  /**
   * Prepares the writes.
   *
   * @param existing gets the rows whose key had a value, possibly from a request that was repeated
   */
  public AbsentRows(Cluster cluster, Name table, Puts.Stored added, Puts.Stored existing) {
    puts = new TablePuts(cluster, table, added, Optional.of(existing));
  }

  /** Writes a row at the latest in the next {@link #flush}. */
  public void add(byte[] key, byte[] value, Optional<Instant> deadline) throws IOException {
    Item row =
        new Item(
            "key " + Name.of(key),
            key,
            value,
            Optional.empty(),
            Metadata.NONE,
            Item.ttlOf(deadline));
    if (row.isLarge()) {
      flush();
      puts.single(row);
      return;
    }
    batch.add(row);
    batchBytes += key.length + value.length;
    if (batch.size() == BATCH_ROWS || batchBytes >= BATCH_BYTES) {
      flush();
    }
  }

  public void flush() throws IOException {
    if (!batch.isEmpty()) {
      puts.batch(batch);
      batch.clear();
      batchBytes = 0;
    }
  }
}
