package dev.ringo.node.remote.entries;

import dev.ringo.http.exchange.Call;
import dev.ringo.http.reply.DomainLine;
import dev.ringo.node.entries.EntrySink;
import dev.ringo.node.entries.EntryStream;
import dev.ringo.node.entries.PositionedSource;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import dev.ringo.node.remote.Paths;
import dev.ringo.node.remote.Request;
import java.time.Duration;

/** Opens the sources and sinks for the entries of a cluster. */
public record ClusterEntries(Cluster cluster) {

  private static final int BATCH_BYTES = 8 << 20;

  /**
   * Returns the entries of a domain. The first one that is read connects, and a broken stream is
   * resumed by the cluster's retry policy.
   */
  public DomainEntries ofDomain(Name domain, ReadOptions options) {
    return new DomainEntries(cluster, domain, options);
  }

  /** Connects to a table. A broken stream cannot be resumed, so the caller starts again. */
  public PositionedSource ofTable(Name table) {
    return new TableEntries(cluster, Paths.TABLES + table);
  }

  /** Like {@link #ofTable} for one partition, for which the gateway waits up to a timeout. */
  public PositionedSource ofPartition(Name table, int partition, Duration timeout) {
    return new TableEntries(
        cluster,
        Paths.TABLES + table + "?timeout=" + timeout.toMillis() + "&partition=" + partition);
  }

  /** Like {@link #ofTable} for the tokens and trust rules, as a backup stores them. */
  public PositionedSource ofTokens() {
    return new TableEntries(cluster, Call.TOKENS + "?backup");
  }

  /**
   * Returns a sink that appends entries with their original ids to a domain.
   *
   * @param maxBatchedValue the result of {@link #maxBatchedValue}
   */
  public EntrySink sinkOf(Name domain, int maxBatchedValue) {
    return sinkOf(domain, maxBatchedValue, () -> {});
  }

  /** Like {@link #sinkOf(Name, int)}, with a guard that can fail each request before its end. */
  public EntrySink sinkOf(Name domain, int maxBatchedValue, Runnable guard) {
    return new EntrySink(
        new RestoredPuts(cluster, Paths.DOMAINS + "/" + domain, guard),
        new EntrySink.Limits(maxBatchedValue, BATCH_BYTES, Integer.MAX_VALUE));
  }

  /**
   * Asks for the length in bytes of the longest value that a batch for a domain may have. The
   * domain need not exist. A gateway of 0.3.0 does not say, and is taken to have the default.
   */
  public int maxBatchedValue(Name domain) {
    return cluster.retrying(
        "the cluster's limits",
        () -> {
          Request request = cluster.get(Paths.DOMAINS + "?name=" + domain);
          request.text();
          String stated = request.header(DomainLine.INLINE_MAX_HEADER);
          return stated != null && stated.matches("\\d{1,9}")
              ? Integer.parseInt(stated)
              : EntryStream.MAX_IN_MEMORY;
        });
  }
}
