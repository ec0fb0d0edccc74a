package dev.ringo.maintenance.erasure;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.format.EntryScan;
import dev.ringo.format.ErasedEntry;
import dev.ringo.format.file.Erasure;
import dev.ringo.replica.ErasedKeys;
import dev.ringo.replica.ErasureConflicts;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replica.ReplicaReader;
import dev.ringo.replica.VerifiedPrefixes;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.Survey;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.LocalLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Undoes {@link ErasureConflicts suspended erasures} in this node's replicas. Each placeholder is
 * overwritten with the entry of its hash, from any node that still has it, so the entry keeps its
 * place. Does nothing while no erasure is suspended. Blocks its thread, and must not overlap with
 * an {@link ErasurePass}.
 */
final class PlaceholderRepair {

  private static final Logger LOG = LoggerFactory.getLogger(PlaceholderRepair.class);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration MIN_BACKOFF = Duration.ofMillis(500);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(16);

  private final ActorSystem<?> system;
  private final ReplicaActors actors;
  private final ClusterView view;
  private final LocalReplicaInventory local;
  private final ErasureConflicts conflicts;
  private final ErasedKeys erased;

  /** The replicas that this round has yet to verify. */
  private final Deque<ChunkId> round = new ArrayDeque<>();

  private boolean hasRoundFailed;
  private Duration backoff = MIN_BACKOFF;
  private long nextRoundNanos = System.nanoTime();

  PlaceholderRepair(ActorSystem<?> system, ActorRef<ReplicaHost.Command> host) {
    this.system = system;
    actors = new ReplicaActors(system, host);
    view = ClusterView.get(system);
    local = LocalReplicaInventory.get(system);
    conflicts = ErasureConflicts.get(system);
    erased = ErasedKeys.get(system);
  }

  /** Verifies at most one replica, and returns whether another one is due. */
  boolean step() {
    if (round.isEmpty() && System.nanoTime() - nextRoundNanos >= 0) {
      conflicts.suspended().map(Erasure::domain).distinct().forEach(this::enqueue);
      backoff =
          hasRoundFailed
              ? Collections.min(List.of(backoff.multipliedBy(2), MAX_BACKOFF))
              : MIN_BACKOFF;
      hasRoundFailed = false;
    }
    if (!round.isEmpty()) {
      hasRoundFailed |= !local.replicaOf(round.remove()).map(this::tryVerify).orElse(true);
      nextRoundNanos = System.nanoTime() + (hasRoundFailed ? backoff.toNanos() : 0);
    }
    return !round.isEmpty();
  }

  private void enqueue(DomainName domain) {
    VerifiedPrefixes verified = conflicts.verified(domain);
    local.ofDomain(domain).descendingMap().values().stream()
        .filter(replica -> !replica.info().isTable() && !verified.covers(replica))
        .forEach(replica -> round.add(replica.info().id()));
  }

  private boolean tryVerify(PublishedReplica replica) {
    VerifiedPrefixes verified = conflicts.verified(replica.info().domain());
    try {
      try (EntryRestoration interrupted = new EntryRestoration(system, actors, replica)) {
        if (interrupted.recover()) {
          // The next round verifies the reloaded replica.
          return false;
        }
      }
      if (verified.extendToPlaceholder(replica) || restore(replica, verified.next(replica))) {
        verified.extend(replica, replica.log().last());
        return true;
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "Cannot restore the protected values of {} yet: {}", replica.info().id(), e.toString());
    }
    return false;
  }

  /** Restores the entries from an index on. Returns whether no node can have any of the rest. */
  private boolean restore(PublishedReplica replica, long from) throws IOException {
    Sources sources = new Sources(replica);
    boolean isComplete = true;
    long last = replica.log().last();
    try (EntryRestoration restoration = new EntryRestoration(system, actors, replica)) {
      for (long next = from; next <= last; ) {
        List<Batch> page = replica.stored().read(next, last, LocalLog.MAX_READ_BYTES);
        NavigableMap<Long, byte[]> placeholders = VerifiedPrefixes.placeholdersIn(page);
        restoration.write(sources.take(placeholders));
        isComplete &= placeholders.isEmpty() || sources.haveAllAnswered;
        next = page.get(page.size() - 1).last() + 1;
      }
    }
    return isComplete;
  }

  /** The other replicas of a chunk, including those that are in no replica set. */
  private final class Sources {

    private final ChunkInfo chunk;
    private final List<ReplicaId> replicas = new ArrayList<>();
    private boolean haveAllAnswered;

    Sources(PublishedReplica own) {
      chunk = own.info();
      Membership members = view.membership();
      haveAllAnswered =
          view.missing().isEmpty() && members.reachable().containsAll(members.addresses().keySet());
      for (NodeId node : members.reachable()) {
        if (!node.equals(own.replica().node())) {
          Optional<Survey.Answer> answer = find(node).map(ReplicaHost.FindReplicaReply::answer);
          haveAllAnswered &= answer.isPresent();
          answer.filter(it -> it.found().isPresent()).ifPresent(it -> replicas.add(it.replica()));
        }
      }
    }

    private Optional<ReplicaHost.FindReplicaReply> find(NodeId node) {
      return view.await(
          node,
          ReplicaHost.NAME,
          replyTo -> new ReplicaHost.FindReplica(chunk.id(), 0, Optional.empty(), replyTo),
          REPLY_TIMEOUT);
    }

    /** Removes the placeholders whose entries a replica has, and returns those entries by index. */
    NavigableMap<Long, byte[]> take(NavigableMap<Long, byte[]> placeholders) {
      NavigableMap<Long, byte[]> entries = new TreeMap<>();
      for (ReplicaId source : List.copyOf(replicas)) {
        for (Long next = placeholders.ceilingKey(0L); next != null; ) {
          List<Batch> page = erased.without(chunk, fetch(source, next, placeholders.lastKey()));
          page.forEach(batch -> match(batch, placeholders, entries));
          next = page.isEmpty() ? null : placeholders.higherKey(page.get(page.size() - 1).last());
        }
      }
      return entries;
    }

    private List<Batch> fetch(ReplicaId source, long from, long upTo) {
      Optional<ReplicaReader.Fetched> reply =
          view.await(
              source.node(),
              ReplicaReader.NAME,
              replyTo -> new ReplicaReader.Fetch(source, chunk.id(), from, upTo, replyTo),
              REPLY_TIMEOUT);
      List<Batch> page = reply.map(ReplicaReader.Fetched::batches).orElse(List.of());
      if (page.isEmpty()) {
        replicas.remove(source);
        // Its log ends here, unless the entry is damaged.
        haveAllAnswered &=
            reply.flatMap(any -> find(source.node())).filter(it -> it.damaged() == 0).isPresent();
      }
      return page;
    }
  }

  private static void match(
      Batch batch, Map<Long, byte[]> placeholders, Map<Long, byte[]> entries) {
    EntryScan scan = new EntryScan(batch.bytes(), 0);
    for (long index = batch.first(); batch.kind() == Batch.Kind.DATA && scan.next(); index++) {
      byte[] entry = Arrays.copyOfRange(batch.bytes(), scan.start(), scan.end());
      if (placeholders.containsKey(index)
          && ErasedEntry.standsFor(placeholders.get(index), entry)) {
        placeholders.remove(index);
        entries.put(index, entry);
      }
    }
  }
}
