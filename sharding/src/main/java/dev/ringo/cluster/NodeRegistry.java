package dev.ringo.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Cluster;
import dev.ringo.extension.PermanentActor;
import dev.ringo.membership.KnownNode;
import dev.ringo.membership.KnownNodes;
import dev.ringo.membership.Roster;
import dev.ringo.membership.StoreHistory;
import dev.ringo.membership.StoreId;
import dev.ringo.rpc.ControlMessage;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's copy of the {@link KnownNodes}. An actor saves each change, and exchanges the set
 * with other stores by push-pull gossip. Thread-safe.
 */
final class NodeRegistry {

  static final String NAME = "ringo-known-nodes";

  private static final Logger LOG = LoggerFactory.getLogger(NodeRegistry.class);

  /** The interval of exchanges with a random peer, which make up for lost messages. */
  private static final Duration GOSSIP_INTERVAL = Duration.ofSeconds(10);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /** The interval of stamps while the members do not change. Older snapshots are detected. */
  private static final Duration STAMP_INTERVAL = Duration.ofMinutes(10);

  private static final int MAX_REPORTERS = 10_000;

  /**
   * A member's set. The receiver merges and saves it, and replies with its own.
   *
   * @param uid the Akka uid of the sender
   */
  record Exchange(List<KnownNode> nodes, long uid, ActorRef<Exchanged> replyTo)
      implements ControlMessage {}

  /** The reply of the process with the Akka {@code uid}, and the last roster that it saved. */
  record Exchanged(List<KnownNode> nodes, boolean saved, long uid, Roster roster)
      implements ControlMessage {}

  private record Peers(Map<UniqueAddress, ActorRef<Object>> reachable) {}

  private enum Signal {
    CHANGED,
    GOSSIP,
    ASK_UNHEARD,
    STAMP
  }

  private final akka.actor.ActorSystem system;
  private final VoteStorage storage;
  private final Optional<StoreId> storeOnDisk;
  private final Runnable onLearned;
  private final ActorRef<Object> actor;
  private final long uid;
  private volatile KnownNodes known;
  private volatile boolean isAhead;

  /** The uids of the processes whose sets have been merged, oldest first. Guarded by this. */
  private final Set<Long> reporters = new LinkedHashSet<>();

  /** The uids of the peers that have replied. */
  private final Set<Long> heard = ConcurrentHashMap.newKeySet();

  /** Guards the file and the fields below. Held during I/O. */
  private final Object saving = new Object();

  private Map<UniqueAddress, ActorRef<Object>> peers = Map.of();
  private KnownNodes saved;
  private StoreHistory.Run run;
  private boolean isStampDue = true;

  /** The current peers' reply with the newest roster. */
  private Optional<Exchanged> newest = Optional.empty();

  /** Reads the saved set. {@code onLearned} is called when another member has changed it. */
  NodeRegistry(ActorSystem<?> system, Optional<StoreId> storeOnDisk, Runnable onLearned) {
    this.system = system.classicSystem();
    this.storage = VoteStorage.of(this.system);
    this.onLearned = onLearned;
    this.known = storage.readKnownNodes(this.system);
    this.saved = known;
    this.storeOnDisk = storeOnDisk;
    this.run =
        storeOnDisk
            .flatMap(known::find)
            .map(KnownNode::history)
            .orElse(StoreHistory.NONE)
            .run()
            .restart();
    this.isAhead = run.ahead();
    this.uid = Cluster.get(system).selfMember().uniqueAddress().longUid();
    this.actor = PermanentActor.start(system, behavior(), NAME, DispatcherSelector.blocking());
  }

  KnownNodes get() {
    return known;
  }

  /** Applies a change at once. It is saved and sent to all peers in the background. */
  void update(UnaryOperator<KnownNodes> change) {
    if (apply(change)) {
      actor.tell(Signal.CHANGED);
    }
  }

  private synchronized boolean apply(UnaryOperator<KnownNodes> change) {
    KnownNodes before = known;
    known = change.apply(before);
    return !known.equals(before);
  }

  /** Applies {@link KnownNodes#markSplit}, and blocks while it is saved. */
  void markSplit(Roster one, Roster other) {
    update(current -> current.markSplit(one, other));
    synchronized (saving) {
      save(known);
    }
  }

  /** Detects the split of a store that has joined without hearing from the other side's voters. */
  private void compareRoster(Exchanged reply) {
    // A client member has no roster of its own.
    Roster ofPeers = newest.map(Exchanged::roster).orElse(Roster.NONE);
    Stream.of(storage.roster(system), ofPeers)
        .filter(reply.roster()::hasDivergedFrom)
        .forEach(other -> markSplit(other, reply.roster()));
    if (reply.roster().isNewerThan(ofPeers)) {
      newest = Optional.of(reply);
    }
  }

  /** Returns a request with this member's set. */
  Exchange exchange(ActorRef<Exchanged> replyTo) {
    return new Exchange(known.all(), uid, replyTo);
  }

  /** Whether a process has sent its own record, in a request or a reply. It may have departed. */
  synchronized boolean hasRecordFrom(UniqueAddress process) {
    return reporters.contains(process.longUid());
  }

  private synchronized boolean addReporter(long sender) {
    boolean isNew = reporters.add(sender);
    if (reporters.size() > MAX_REPORTERS) {
      reporters.remove(reporters.iterator().next());
    }
    return isNew;
  }

  /** Whether a reachable process has replied, so that its roster has been compared. */
  boolean hasHeardFrom(UniqueAddress process) {
    return heard.contains(process.longUid());
  }

  /** Returns the saved {@link StoreHistory.Run#ahead} of this store. */
  boolean isAhead() {
    return storeOnDisk.flatMap(known::find).filter(it -> it.history().run().ahead()).isPresent();
  }

  /** Changes {@link #isAhead} in the background. */
  void setAhead(boolean ahead) {
    if (isAhead != ahead) {
      isAhead = ahead;
      actor.tell(Signal.STAMP);
    }
  }

  /** Sets the registries of the other reachable stores. */
  void setPeers(Map<UniqueAddress, ActorRef<Object>> reachable) {
    actor.tell(new Peers(reachable));
  }

  private Behavior<Object> behavior() {
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Signal.GOSSIP, GOSSIP_INTERVAL);
          timers.startTimerWithFixedDelay(Signal.ASK_UNHEARD, RETRY_INTERVAL);
          timers.startTimerWithFixedDelay(Signal.STAMP, STAMP_INTERVAL);
          return Behaviors.receive(
              (context, message) -> {
                synchronized (saving) {
                  handle(message, context.getSelf().narrow());
                }
                return Behaviors.same();
              });
        });
  }

  private void handle(Object message, ActorRef<Exchanged> self) {
    List<ActorRef<Object>> targets = new ArrayList<>();
    if (message instanceof Exchange request) {
      boolean isSaved = learn(request.nodes(), request.uid());
      stampIfDue(self);
      // In this order, the reply has either a diverged roster or the mark of its split.
      Roster roster = storage.roster(system);
      request.replyTo().tell(new Exchanged(known.all(), isSaved, uid, roster));
    } else if (message instanceof Exchanged reply) {
      learn(reply.nodes(), reply.uid());
      compareRoster(reply);
      if (heard.add(reply.uid())) {
        onLearned.run();
      }
    } else if (message instanceof Peers now) {
      peers = now.reachable();
      targets.addAll(peers.values());
      heard.retainAll(peers.keySet().stream().map(UniqueAddress::longUid).toList());
      newest = newest.filter(reply -> heard.contains(reply.uid()));
      isStampDue = true;
    } else if (message == Signal.ASK_UNHEARD) {
      peers.keySet().stream()
          .filter(process -> !hasHeardFrom(process))
          .forEach(process -> peers.get(process).tell(exchange(self)));
      return;
    } else if (message == Signal.STAMP) {
      isStampDue = true;
    } else {
      save(known);
      targets.addAll(peers.values());
      Collections.shuffle(targets);
    }
    if ((!peers.isEmpty() || isAhead != run.ahead()) && stampIfDue(self)) {
      return;
    }
    targets.stream()
        .limit(message == Signal.GOSSIP ? 1 : targets.size())
        .forEach(peer -> peer.tell(exchange(self)));
  }

  /**
   * Stamps this store's record, sends the set to all peers, and returns whether it did so. The
   * stamp is saved first: otherwise a crash would look like a rollback.
   */
  private boolean stampIfDue(ActorRef<Exchanged> self) {
    Optional<KnownNode> stamped =
        storeOnDisk
            .filter(store -> known.find(store).isPresent())
            .filter(store -> isStampDue || known.needsStamp(store, run))
            .map(store -> known.stamp(store, run.withAhead(isAhead), System.currentTimeMillis()));
    if (stamped.isEmpty() || !save(known.merge(List.of(stamped.get())))) {
      return false;
    }
    isStampDue = false;
    run = stamped.get().history().run();
    apply(current -> current.merge(List.of(stamped.get())));
    peers.values().forEach(peer -> peer.tell(exchange(self)));
    return true;
  }

  /** Merges another member's set, and returns whether the result is saved. */
  private boolean learn(List<KnownNode> nodes, long sender) {
    boolean hasChanged = apply(current -> current.merge(nodes));
    if (addReporter(sender) || hasChanged) {
      onLearned.run();
    }
    return save(known);
  }

  private boolean save(KnownNodes now) {
    try {
      if (!now.equals(saved)) {
        storage.writeKnownNodes(system, now);
        saved = now;
      }
      return true;
    } catch (UncheckedIOException e) {
      LOG.warn("The known nodes could not be saved, which will be retried: {}", e.getMessage());
      return false;
    }
  }
}
