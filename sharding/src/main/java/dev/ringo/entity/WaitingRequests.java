package dev.ringo.entity;

import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.cluster.ClusterView;
import dev.ringo.entity.CreateChunk.CreateReply;
import dev.ringo.entity.CreateChunk.CreateStatus;
import dev.ringo.replica.OwnerMessage.Request;
import dev.ringo.replica.ReplicaReader.ReadStatus;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.BuiltInTables;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The demand for a chunk that is not served yet: waiting requests, and reports of nodes that its
 * replicas need reconciling. Requests are limited in number, in time, and to 8 MiB in total.
 */
final class WaitingRequests {

  private static final long MAX_BYTES = 8 * 1024 * 1024;

  /** The time for which a report makes the owner try to serve the chunk. */
  private static final Duration RECONCILE_WINDOW = Duration.ofSeconds(10);

  /** The time within which a client repeats a refused request. */
  private static final Duration RETRY_WINDOW = Duration.ofSeconds(1);

  private record Waiting(Request request, long sinceNanos) {}

  private final ChunkId chunk;
  private final NodeName self;
  private final Catalog catalog;
  private final ClusterView view;
  private final OwnerSettings settings;
  private final Deque<Waiting> queue = new ArrayDeque<>();
  private long bytes;

  /** The time until which the owner tries to serve the chunk even without requests. */
  private long neededUntilNanos = System.nanoTime();

  WaitingRequests(ChunkId chunk, ClusterView view, Catalog catalog, OwnerSettings settings) {
    this.chunk = chunk;
    this.view = view;
    this.self = view.self().orElseThrow();
    this.catalog = catalog;
    this.settings = settings;
  }

  /** Whether requests, recently refused requests or a recent report need the chunk. */
  boolean needsChunk() {
    return hasRequests() || System.nanoTime() - neededUntilNanos < 0;
  }

  boolean hasPuts() {
    return queue.stream().anyMatch(waiting -> waiting.request() instanceof PutRequest);
  }

  boolean hasRequests() {
    return !queue.isEmpty();
  }

  /** Records a node's report that the replicas need reconciling. */
  void requestReconcile() {
    keepNeededFor(RECONCILE_WINDOW);
  }

  private void keepNeededFor(Duration time) {
    long now = System.nanoTime();
    neededUntilNanos = now + Math.max(neededUntilNanos - now, time.toNanos());
  }

  /** Queues a request; refuses it and returns false if the queue is full. */
  boolean add(Request request) {
    if (queue.size() >= settings.maxPending() || bytes + request.bytes() > MAX_BYTES) {
      request.refuse(ReadStatus.BUSY, self);
      return false;
    }
    bytes += request.bytes();
    queue.addLast(new Waiting(request, System.nanoTime()));
    return true;
  }

  /**
   * Queues a create; returns false if it was answered instead. An existing domain is never created
   * again, even if no node has a replica of it, or if absent nodes may have all replicas.
   *
   * @param hasQuorum whether a majority of the catalog has answered
   */
  boolean add(CreateChunk create, boolean hasQuorum) {
    if (catalog.isDeleted(create.info().domain())) {
      create.refuse(ReadStatus.UNAVAILABLE, self);
      return false;
    }
    Optional<CatalogEntry> listed = catalog.find(create.info().domain());
    if (catalog.isRemoved(create.info())
        || listed.filter(entry -> isAnother(entry, create.info())).isPresent()) {
      Optional<ChunkInfo> existing = listed.map(CatalogEntry::firstChunk);
      create
          .replyTo()
          .tell(new CreateReply(create.request(), CreateStatus.EXISTS, self, 0, existing));
      return false;
    }
    boolean mayExist = mayExistOnUnseenNodes(create.info(), listed);
    // The logs of a table that both sides of a network partition created cannot be merged.
    mayExist |= listed.isEmpty() && create.info().isTable() && !view.reachesMajorityOfKnownNodes();
    if (!hasQuorum || mayExist) {
      create.refuse(ReadStatus.UNAVAILABLE, self);
      return false;
    }
    return add(create);
  }

  /**
   * Whether nodes that have been absent since a full restart may have all replicas of a chunk that
   * the catalog does not list. Creating it again would hide its values.
   */
  private boolean mayExistOnUnseenNodes(ChunkInfo info, Optional<CatalogEntry> listed) {
    int replicas = catalog.counts(info.domain()).lowestOf(info);
    if (listed.isEmpty()) {
      // An existing domain of this name may have fewer replicas than the new one.
      return view.mayBeMissingDomains(info.isTable() ? replicas : 1);
    }
    return listed.get().chunks() <= info.number() && view.mayBeMissingDomains(replicas);
  }

  /**
   * Whether a domain or table exists other than the one whose chunk is to be created. The next
   * chunk of a domain belongs to it even if the domain was created twice, on both sides of a
   * network partition.
   */
  private static boolean isAnother(CatalogEntry listed, ChunkInfo created) {
    boolean isNext = created.number() > 0 && !created.isTable() && !listed.table();
    return !isNext && listed.creation() != created.creation();
  }

  /** Returns the chunk that the first waiting create asks for; empty if the domain exists. */
  Optional<ChunkInfo> creation() {
    return queue.stream()
        .map(Waiting::request)
        .filter(CreateChunk.class::isInstance)
        .map(request -> ((CreateChunk) request).info())
        .findFirst()
        .filter(create -> catalog.findByChunk(chunk).isEmpty());
  }

  /**
   * Passes the waiting requests to {@code server} in order. Puts stay queued unless it is ready for
   * them.
   */
  void serve(boolean isReadyForPuts, Consumer<Request> server) {
    for (int remaining = queue.size(); remaining > 0; remaining--) {
      if (isReadyForPuts || !(queue.getFirst().request() instanceof PutRequest)) {
        server.accept(removeFirst());
      } else {
        queue.addLast(queue.removeFirst());
      }
    }
  }

  private Request removeFirst() {
    Request request = queue.removeFirst().request();
    bytes -= request.bytes();
    return request;
  }

  /**
   * Refuses requests that have waited too long. The chunk stays needed until they are retried: a
   * slow survey would never finish if it restarted for each attempt.
   */
  void refuseTimedOut() {
    long limit = settings.replyTimeout().toNanos();
    while (!queue.isEmpty() && System.nanoTime() - queue.getFirst().sinceNanos() > limit) {
      removeFirst().refuse(ReadStatus.UNAVAILABLE, self);
      keepNeededFor(RETRY_WINDOW);
    }
  }

  /** Refuses all requests, as no member of the cluster has a replica. */
  void refuseAsNotFound() {
    // A table replicated to all nodes can be unknown here only if at least half of the nodes are
    // missing.
    int minReplicas = isBuiltIn() ? Math.max(1, view.membership().ring().nodes().size()) : 1;
    boolean mayExist =
        catalog.findByChunk(chunk).isPresent() || view.mayBeMissingDomains(minReplicas);
    refuseAll(mayExist ? ReadStatus.NO_REPLICA : ReadStatus.NO_SUCH_DOMAIN);
  }

  private boolean isBuiltIn() {
    return BuiltInTables.ALL.stream()
        .anyMatch(name -> ChunkId.of(0, catalog.current(name)).equals(chunk));
  }

  void refuseAll(ReadStatus reason) {
    while (!queue.isEmpty()) {
      removeFirst().refuse(reason, self);
    }
  }
}
