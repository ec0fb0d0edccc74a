package dev.ringo.replica.read;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.lookup.Coverage;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.replica.index.SealedKeyIndex;
import dev.ringo.replica.read.LookupReply.Result;
import dev.ringo.replica.read.LookupRequest.Query;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.DataTransport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs lookups in this node's index, for its own client and for other members. Thread-safe. */
public final class LookupServer {

  private static final Logger LOG = LoggerFactory.getLogger(LookupServer.class);

  /** A batch is split into tasks of this size, so that a slow disk is read in parallel. */
  private static final int QUERIES_PER_TASK = 4;

  /** Further lookups are refused, so that those waiting for a stalled disk cannot pile up. */
  private static final int MAX_QUERIES_IN_FLIGHT = 16 * 1024;

  /** One result for each query, and the chunks for which the results are complete. */
  public record Answers(Coverage coverage, List<Result> results) {}

  private final SealedKeyIndex index;
  private final Function<DomainName, NavigableMap<Long, PublishedReplica>> replicas;
  private final boolean isInMemory;
  private final Catalog catalog;
  private final ErasedKeys erased;
  private final DataTransport transport;
  private final Executor blocking;
  private final Semaphore capacity = new Semaphore(MAX_QUERIES_IN_FLIGHT);

  public LookupServer(
      ActorSystem<?> system,
      DataTransport transport,
      ClusterView view,
      Catalog catalog,
      ErasedKeys erased,
      SealedKeyIndex index,
      Function<DomainName, NavigableMap<Long, PublishedReplica>> replicas) {
    this.index = index;
    this.replicas = replicas;
    isInMemory = view.isInMemory();
    this.catalog = catalog;
    this.erased = erased;
    this.transport = transport;
    blocking = system.dispatchers().lookup(DispatcherSelector.fromConfig("ringo.store.dispatcher"));
  }

  public void serve(LookupRequest lookup) {
    execute(lookup.domain(), lookup.queries())
        .thenAccept(
            answers ->
                transport.tell(
                    lookup.replyTo(),
                    new LookupReply(
                        lookup.request(),
                        answers.coverage().updateFrom(lookup.knownVersion()),
                        answers.results())));
  }

  /** Runs queries on one view of a domain. Does not block; a query that fails is refused. */
  public CompletionStage<Answers> execute(DomainName domain, List<Query> queries) {
    Result[] results = new Result[queries.size()];
    Arrays.fill(results, new LookupReply.Refused());
    if (catalog.isDeleted(domain) || !capacity.tryAcquire(queries.size())) {

      return CompletableFuture.completedFuture(new Answers(Coverage.UNKNOWN, List.of(results)));
    }
    SealedKeyIndex.View view = index.open(domain);
    Coverage coverage = new Coverage(view.version(), view.chunks());
    IndexedDomain indexed = new IndexedDomain(view, replicas.apply(domain), erased);
    boolean isQuick =
        isInMemory && queries.stream().allMatch(LookupRequest.Values.class::isInstance);
    List<CompletableFuture<Void>> tasks = new ArrayList<>();
    for (int next = 0; next < results.length; next += QUERIES_PER_TASK) {
      IntStream slice = IntStream.range(next, Math.min(results.length, next + QUERIES_PER_TASK));
      tasks.add(
          CompletableFuture.runAsync(
              () -> slice.forEach(i -> results[i] = resultOf(queries.get(i), indexed)),
              isQuick ? Runnable::run : blocking));
    }
    return CompletableFuture.allOf(tasks.toArray(CompletableFuture<?>[]::new))
        .handle(
            (done, failure) -> {
              capacity.release(queries.size());
              view.close();
              if (failure != null) {
                LOG.warn("A lookup in the key index of {} failed", domain, failure);
              }
              return new Answers(coverage, List.of(results));
            });
  }

  /** Returns the chunks that the index covers at the moment, without I/O. */
  public Coverage coverageOf(DomainName domain) {
    try (SealedKeyIndex.View view = index.open(domain)) {
      return new Coverage(view.version(), view.chunks());
    }
  }

  /** Runs a query on the caller's thread, and blocks on a node with a disk. */
  public Answers executeNow(DomainName domain, Query query) {
    try (SealedKeyIndex.View view = index.open(domain)) {
      Result result =
          catalog.isDeleted(domain)
              ? new LookupReply.Refused()
              : resultOf(query, new IndexedDomain(view, replicas.apply(domain), erased));
      return new Answers(new Coverage(view.version(), view.chunks()), List.of(result));
    }
  }

  private static Result resultOf(Query query, IndexedDomain domain) {
    try {
      return query.execute(domain);
    } catch (DamagedEntryException e) {
      return new LookupReply.Refused();
    }
  }
}
