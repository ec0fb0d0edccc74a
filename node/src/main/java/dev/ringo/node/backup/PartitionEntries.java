package dev.ringo.node.backup;

import dev.ringo.node.backup.Backup.Part;
import dev.ringo.node.bulk.DomainPosition;
import dev.ringo.node.bulk.Entry;
import dev.ringo.node.bulk.EntrySource;
import dev.ringo.node.bulk.TableEntries;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Paths;
import java.io.IOException;
import java.util.Optional;

/** The entries of one partition of a table, read through a gateway. */
final class PartitionEntries implements EntrySource {

  /** The timeout is short, because the whole table has already been waited for. */
  private static final String QUERY = "?timeout=5000&partition=";

  private final Part table;
  private final int partition;
  private final TableEntries entries;

  PartitionEntries(GatewayClient gateway, Part table, int partition) {
    this.table = table;
    this.partition = partition;
    this.entries = new TableEntries(gateway, Paths.TABLES + table.path() + QUERY + partition);
  }

  @Override
  public Optional<Entry> next() throws IOException {
    Optional<Entry> entry = entries.next();
    if (entry.isPresent() && table.partitionOf(entry.get()) != partition) {
      // Gateways of earlier releases ignore the parameter.
      throw CommandFailure.failed("the gateway cannot list a single partition: upgrade it");
    }
    return entry;
  }

  @Override
  public DomainPosition position() {
    return entries.position();
  }

  @Override
  public void close() throws IOException {
    entries.close();
  }
}
