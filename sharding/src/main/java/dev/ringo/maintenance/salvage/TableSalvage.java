package dev.ringo.maintenance.salvage;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import dev.ringo.catalog.Catalog;
import dev.ringo.client.CreateOptions;
import dev.ringo.client.CreateResult;
import dev.ringo.client.PutOptions;
import dev.ringo.client.PutResult;
import dev.ringo.client.RingoClient;
import dev.ringo.format.Frame;
import dev.ringo.replica.BackgroundTask;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.LosingReplica;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replication.LogPosition;
import dev.ringo.ring.BuiltInTables;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.TableEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retires this node's losing replicas of a table that both sides of a split cluster created. Their
 * values cannot be merged, so they are first copied to a domain, where an operator can read them.
 * Runs on its own thread.
 */
public final class TableSalvage {

  private static final Logger LOG = LoggerFactory.getLogger(TableSalvage.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int PARALLELISM = 32;

  /** The progress of copying one state of a replica, so that a retry repeats at most one page. */
  private record Copy(LogPosition last, Iterator<TableEntry> rest, List<TableEntry> page) {}

  private final ActorSystem<?> system;
  private final ActorRef<ReplicaHost.Command> host;
  private final Catalog catalog;
  private final LocalReplicaInventory local;
  private final Map<ChunkId, Copy> copies = new HashMap<>();

  private TableSalvage(ActorSystem<?> system, ActorRef<ReplicaHost.Command> host) {
    this.system = system;
    this.host = host;
    this.catalog = Catalog.get(system);
    this.local = LocalReplicaInventory.get(system);
  }

  public static void start(ActorSystem<?> system, ActorRef<ReplicaHost.Command> host) {
    BackgroundTask.repeat(
        system, "ringo-table-salvage", INTERVAL, new TableSalvage(system, host)::run);
  }

  private void run() {
    copies.keySet().retainAll(local.losing().keySet());
    local.losing().forEach(this::retire);
  }

  private void retire(ChunkId chunk, LosingReplica losing) {
    Optional<PublishedReplica> found =
        local
            .ofTable(chunk)
            .filter(replica -> replica.replica().equals(losing.replica()))
            .filter(replica -> replica.promised().compareTo(losing.epoch()) <= 0)
            .filter(replica -> !catalog.isRemoved(replica.info()));
    if (found.isEmpty()) {
      local.losing().remove(chunk, losing);
    } else if (!needsCopy(found.get()) || copy(found.get())) {
      host.tell(new ReplicaHost.RetireReplica(chunk, losing, found.get().log()));
    }
  }

  private boolean needsCopy(PublishedReplica replica) {
    DomainName table = replica.info().domain().baseName();
    return replica.entries().entries() > 0
        && !table.equals(BuiltInTables.TOKENS)
        && (local.areInMemory() || !BuiltInTables.ALL.contains(table));
  }

  /** Returns whether all values are stored, including those that may not be committed. */
  private boolean copy(PublishedReplica replica) {
    String name = BuiltInTables.CONFLICT_PREFIX + replica.info().domain().baseName().latin1();
    DomainName target =
        new DomainName(name.substring(0, Math.min(name.length(), DomainName.MAX_BYTES)));
    CreateResult creation =
        RingoClient.get(system)
            .create(target, CreateOptions.within(TIMEOUT))
            .toCompletableFuture()
            .join();
    if (creation instanceof CreateResult.CreateFailed failed) {
      LOG.warn("Creating {} failed and will be retried: {}", target, failed.failure().message());
      return false;
    }
    ChunkId chunk = replica.info().id();
    LogPosition last = replica.log().lastPosition();
    Copy copy = copies.get(chunk);
    if (copy == null || !copy.last().equals(last)) {
      LOG.warn("A table was created twice: copying the losing values of {} to {}", chunk, target);
      copy = new Copy(last, replica.table().map().live(), new ArrayList<>());
      copies.put(chunk, copy);
    }
    do {
      while (copy.page().size() < PARALLELISM && copy.rest().hasNext()) {
        copy.page().add(copy.rest().next());
      }
      Iterator<CompletableFuture<PutResult>> results =
          copy.page().stream().map(entry -> put(target, chunk, entry)).toList().iterator();
      for (Iterator<TableEntry> page = copy.page().iterator(); page.hasNext(); ) {
        page.next();
        if (results.next().join() instanceof PutResult.Stored) {
          page.remove();
        }
      }
    } while (copy.page().isEmpty() && copy.rest().hasNext());
    return copy.page().isEmpty();
  }

  /** All replicas of a partition use the same idempotency key for an entry. */
  private CompletableFuture<PutResult> put(DomainName target, ChunkId chunk, TableEntry entry) {
    Frame frame = entry.frame();
    String key = chunk + "/" + entry.version() + "/" + frame.id();
    return RingoClient.get(system)
        .put(target, frame.key(), frame.value(), PutOptions.within(TIMEOUT).withIdempotencyKey(key))
        .toCompletableFuture();
  }
}
