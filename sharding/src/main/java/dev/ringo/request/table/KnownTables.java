package dev.ringo.request.table;

import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.ReadException;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.request.RequestSender;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Caches the partitions of the tables that a client has used. Thread-safe. */
final class KnownTables {

  private static final int MAX_TABLES = 10_000;

  private final RequestSender requests;
  private final Catalog catalog;
  private final ClusterView view;

  /** Keyed by the table's internal name. */
  private final Map<DomainName, Partitions> known = new ConcurrentHashMap<>();

  KnownTables(RequestSender requests, Catalog catalog, ClusterView view) {
    this.requests = requests;
    this.catalog = catalog;
    this.view = view;
  }

  Optional<Partitions> known(DomainName visibleName) {
    return Optional.ofNullable(known.get(catalog.current(visibleName)));
  }

  /** Like {@link #partitionsOf}, but first checks whether the table was deleted. */
  CompletionStage<Partitions> newest(DomainName visibleName, Duration timeout) {
    return catalog.isLeased(catalog.current(visibleName))
        ? partitionsOf(visibleName, timeout)
        : lookUp(visibleName, timeout);
  }

  /** Returns the partitions of a table, or fails with a {@link ReadException}. */
  CompletionStage<Partitions> partitionsOf(DomainName visibleName, Duration timeout) {
    DomainName table = catalog.current(visibleName);
    Partitions cached = known.get(table);
    if (cached != null) {
      return CompletableFuture.completedFuture(cached);
    }
    return catalog.find(table).isPresent() ? load(table, timeout) : lookUp(visibleName, timeout);
  }

  private CompletionStage<Partitions> lookUp(DomainName visibleName, Duration timeout) {
    return catalog
        .resolveName(visibleName, timeout)
        .thenApply(
            name ->
                requests.isInMinority()
                    ? catalog.current(visibleName)
                    : ReadException.nameOrThrow(name))
        .thenCompose(table -> load(table, timeout));
  }

  private CompletionStage<Partitions> load(DomainName table, Duration timeout) {
    Optional<ChunkInfo> listed = catalog.find(table).map(CatalogEntry::firstChunk);
    CompletionStage<TableCreation.Found> found =
        listed.isPresent() || catalog.isAbsent(table)
            ? CompletableFuture.completedFuture(new TableCreation.Found(listed, true))
            : TableCreation.find(requests, table, System.nanoTime() + timeout.toNanos());
    return found.thenCompose(first -> cache(table, first));
  }

  private CompletionStage<Partitions> cache(DomainName table, TableCreation.Found first) {
    Partitions found = partitionsIn(first);
    if (known.size() >= MAX_TABLES) {
      known.clear();
    }
    known.put(table, found);
    return CompletableFuture.completedFuture(found);
  }

  private Partitions partitionsIn(TableCreation.Found first) {
    if (!first.inTime()) {
      throw failed(Reason.TIMEOUT, "timed out looking up the table");
    }
    if (first.info().isEmpty()) {
      throw failed(Reason.NO_SUCH_DOMAIN, "the table does not exist: create it first");
    }
    if (!first.info().get().isTable()) {
      throw failed(Reason.OTHER_KIND, "this is the name of a domain, not of a table");
    }
    return Partitions.of(first.info().get());
  }

  /** Returns the parameters of a chunk, or fails with a {@link ReadException}. */
  CompletionStage<ChunkInfo> infoOf(ChunkId chunk, long deadlineNanos) {
    return TableCreation.find(requests, chunk, deadlineNanos)
        .thenApply(
            found -> {
              if (!found.inTime()) {
                throw failed(Reason.TIMEOUT, "timed out looking up the domain");
              }
              return found.info().orElseThrow(() -> new ReadException(Failure.NO_SUCH_DOMAIN));
            });
  }

  /** Whether a partition's reply ends the retries. */
  boolean isFinal(ReadStatus status, DomainName internalName) {
    return status == ReadStatus.OK
        || status == ReadStatus.UNRECOVERABLE
        || (status == ReadStatus.NO_SUCH_DOMAIN && catalog.isDeleted(internalName));
  }

  /** Returns the failure for a refusal that {@link #isFinal}. */
  ReadException failed(ReadStatus refusal) {
    return refusal == ReadStatus.UNRECOVERABLE
        ? new ReadException(Failure.UNRECOVERABLE)
        : failed(Reason.NO_SUCH_DOMAIN, "the table was deleted");
  }

  /** Returns the failure of a read, with the missing nodes. */
  ReadException failed(Reason reason, String message) {
    return new ReadException(
        requests.isInMinority()
            ? Failure.NO_MAJORITY
            : new Failure(reason, message).withMissing(view.missing()));
  }
}
