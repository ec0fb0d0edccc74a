package dev.ringo.testkit.simulation;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChildProtocol;
import dev.ringo.replication.ChildProtocol.ChildId;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.OwnedLog;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.Protocol.Append;
import dev.ringo.replication.Protocol.AppendReply;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.ClaimReply;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.replication.ReplicaReconciler;
import dev.ringo.replication.Replicator;
import dev.ringo.replication.Replicators;
import dev.ringo.replication.Survey;
import dev.ringo.replication.Takeover;
import dev.ringo.ring.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** An owner in a {@link RecoveryWorld}. While it serves, it keeps writing new keys. */
final class RecoveryOwner extends Replicators implements Takeover.Nodes {

  /** One batch per append, so that a takeover can come between a barrier and its gap. */
  private static final Replicator.Limits LIMITS = new Replicator.Limits(1, 1_000);

  private final RecoveryWorld world;
  final RecoveryNode node;
  private final RecoveryView view;
  private final Takeover takeover = new Takeover(this, Long.MAX_VALUE, 0);
  private final List<Child> children = new ArrayList<>();

  /** The keys of uncommitted writes, by version. */
  private final NavigableMap<Long, String> pending = new TreeMap<>();

  private Ownership ownership;
  private ReplicaReconciler reconciler;
  private long childrenStarted;

  RecoveryOwner(RecoveryWorld world, RecoveryNode node) {
    this.world = world;
    this.node = node;
    this.view = new RecoveryView(world, node);
  }

  void tick() {
    if (ownership == null) {
      claim(takeover.tick(Optional.of(world.info)));
    } else if (takeover.forceIf(ownership.needsForce())
        || ownership.phase() == Ownership.Phase.LOST) {
      stepDown();
    } else {
      reconciler.tick();
      children.forEach(child -> child.replicator.tick());
      if (ownership.phase() == Ownership.Phase.SERVING && pending.isEmpty()) {
        world.nextKey().ifPresent(this::write);
      }
      world.on(node.side).forEach(this::reconcile);
    }
  }

  void stepDown() {
    stopChildren();
    takeover.stop();
    pending.clear();
    ownership = null;
  }

  private void claim(Takeover.Finding finding) {
    if (finding instanceof Takeover.Claimable claim) {
      ownership = new Ownership(claim.epoch(), claim.info(), claim.replicaSet(), this);
      reconciler = new ReplicaReconciler(ownership, claim.info().nrepl(), 200, view);
      ownership.start(claim.others(), claim.mayForce());
    }
  }

  private void write(String key) {
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    pending.put(ownership.append(Frame.encode(new EntryId(1), 0, bytes, bytes), 1), key);
  }

  /** Handles a node's report of its replica. */
  private void reconcile(RecoveryNode reporter) {
    ReplicaLog replica = reporter.log;
    if (replica.exists() && ownership.phase() == Ownership.Phase.SERVING) {
      LogPosition forced = replica.replicaSet().forcedIn(replica.log());
      if (ownership.mayDrop(replica.self(), replica.promised(), forced)) {
        drop(replica.self());
      }
    }
  }

  private void toReplica(ReplicaId replica, Object message, Consumer<RecoveryNode> handler) {
    RecoveryNode to = world.node(replica.node());
    world.send(
        node,
        to,
        message,
        () -> Optional.of(to).filter(it -> it.holds(replica)).ifPresent(handler));
  }

  @Override
  protected Ownership ownership() {
    return ownership;
  }

  @Override
  protected Link startChild(Claim claim) {
    Child child = new Child(claim);
    children.add(child);
    return child;
  }

  @Override
  public void drop(ReplicaId replica) {
    Epoch epoch = ownership.epoch();
    toReplica(replica, "remove", holder -> holder.remove(epoch));
  }

  @Override
  public void onServing() {
    world.onServing(ownership.replicaSetAt());
  }

  @Override
  public void publish(OwnedLog log) {
    // There are no readers.
  }

  @Override
  public void onConfirmed(long round) {
    // There are no readers.
  }

  @Override
  public void onLost(Epoch by) {
    takeover.claimAbove(by);
  }

  @Override
  public void committed(long committed, long fullyReplicatedIndex) {
    super.committed(committed, fullyReplicatedIndex);
    Map<Long, String> done = pending.headMap(committed, true);
    done.forEach((version, key) -> world.acknowledge(key, version, ownership.replicaSetAt()));
    done.clear();
  }

  @Override
  public Map<NodeId, ?> members() {
    return view.stores();
  }

  @Override
  public boolean isReachable(NodeId member) {
    return true;
  }

  @Override
  public void ask(NodeId member, long survey, Optional<Epoch> epoch) {
    RecoveryNode to = world.node(member);
    Consumer<Survey.Answer> reply =
        answer -> world.send(to, node, answer, () -> claim(takeover.onReply(survey, answer)));
    world.send(node, to, "survey", () -> reply.accept(to.survey(epoch)));
  }

  @Override
  public List<NodeId> placement(ChunkInfo info) {
    return view.placement();
  }

  @Override
  public long now() {
    return view.now();
  }

  @Override
  public long newNumber() {
    return view.newNumber();
  }

  private final class Child extends Link implements ChildProtocol.Child {
    private final Replicator replicator;

    Child(Claim claim) {
      super(new ChildId(claim.epoch(), claim.replica(), ++childrenStarted));
      replicator = new Replicator(claim, LIMITS, this);
    }

    private void reply(RecoveryNode from, Object reply, Runnable handler) {
      world.send(from, node, reply, () -> post(reply, handler));
    }

    private void post(Object message, Runnable handler) {
      world.timeline.schedule(
          0,
          message::toString,
          () -> {
            if (children.contains(this)) {
              handler.run();
            }
          });
    }

    @Override
    public void send(ChildProtocol.Command command) {
      post(command, () -> command.applyTo(this));
    }

    @Override
    public void stopChild() {
      children.remove(this);
    }

    @Override
    public boolean supportsTransfer() {
      return false;
    }

    @Override
    public Replicator replicator() {
      return replicator;
    }

    @Override
    public void report(ChildProtocol.Report report) {
      post(report, () -> onChildReport(childId(), report));
    }

    @Override
    public void claim(Claim claim) {
      RecoveryNode to = world.node(replica().node());
      Consumer<ClaimReply> answer = reply -> reply(to, reply, () -> replicator.onReply(reply));
      world.send(node, to, claim, () -> to.claim(claim).ifPresent(answer));
    }

    @Override
    public void append(Append append) {
      toReplica(
          replica(),
          append,
          to -> {
            AppendReply reply = to.append(append);
            reply(to, reply, () -> replicator.onReply(reply));
          });
    }

    @Override
    public void sendFetch(ChildProtocol.FetchEntries fetch) {
      toReplica(
          fetch.source().replica(),
          fetch,
          source -> {
            long upTo = Math.min(fetch.source().upTo(), source.table.last());
            List<Batch> batches =
                source.table.read(source.log.log(), fetch.from(), upTo, fetch.liveUpTo(), 2_000);
            reply(source, batches, () -> onFetchReply(batches));
          });
    }

    @Override
    public void confirm(Protocol.Confirm confirm) {
      throw new IllegalStateException("there are no readers");
    }

    @Override
    public void sendTransfer(ChildProtocol.TransferChunk command) {
      throw new IllegalStateException("tables are not transferred");
    }
  }
}
