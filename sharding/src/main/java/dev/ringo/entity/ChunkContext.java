package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ringo.cluster.ClusterView;
import dev.ringo.replica.CopyReader;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.replica.LocalCopies;
import dev.ringo.rpc.DataTransport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** An owned chunk and the services of its node, for all parts of the ownership. */
record ChunkContext(
    ActorContext<OwnerMessage> actor,
    ChunkInfo info,
    ChunkId id,
    Ownership ownership,
    KnownEntriesLoader known,
    OwnerSettings settings,
    NodeLimits limits,
    ClusterView view,
    LocalCopies local,
    DataTransport transport,
    NodeName self) {

  ChunkContext(
      ActorContext<OwnerMessage> actor,
      ChunkInfo info,
      Ownership ownership,
      OwnerSettings settings,
      NodeLimits limits) {
    this(
        actor,
        info,
        info.id(),
        ownership,
        new KnownEntriesLoader(actor, info.id(), settings.knownOf(info)),
        settings,
        limits,
        ClusterView.get(actor.getSystem()),
        LocalCopies.get(actor.getSystem()),
        DataTransport.get(actor.getSystem()),
        ClusterView.get(actor.getSystem()).self().orElseThrow());
  }

  /** Returns the reachable copies that hold the log up to an index. */
  List<ReplicaId> holders(long index) {
    Set<NodeId> reachable = view.membership().reachable();
    return ownership.holding(index).stream()
        .filter(copy -> reachable.contains(copy.node()))
        .toList();
  }

  Optional<ReplicaId> anyHolder(long index) {
    List<ReplicaId> all = holders(index);
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of(all.get(ThreadLocalRandom.current().nextInt(all.size())));
  }

  /** Returns this node's copy of a table, with its values in memory, if it reaches an index. */
  Optional<PublishedCopy> tableHere(long index) {
    return local
        .ofTable(id)
        .filter(copy -> copy.table().last() >= index && copy.table().isComplete())
        .filter(copy -> holders(index).contains(copy.replica()));
  }

  /** Registers a step of the ownership for the answers of a class. */
  <T> ActorRef<T> onAnswer(Class<T> answers, Consumer<T> step) {
    return actor.messageAdapter(
        answers, answer -> new ChunkOwner.Answered(() -> step.accept(answer)));
  }

  /** Sends a request to a copy; returns false if the copy's node is unknown now. */
  boolean ask(ReplicaId copy, CopyReader.Command request) {
    return view.tell(copy.node(), CopyReader.NAME, request);
  }

  void readKnown() {
    long last = ownership.log().last();
    known.start(last, holders(last));
  }

  /**
   * Whether the newest entries of the log are known, so that resent puts are recognised. If not,
   * starts to read them: the owner of a sealed chunk reads them only when it needs them.
   */
  boolean isKnown() {
    if (ownership.phase() == Ownership.Phase.SERVING && !known.isLoaded()) {
      readKnown();
    }
    return known.isLoaded();
  }

  /** Whether the request would exceed the limits of this chunk or of the node. */
  boolean isBusy(int bytes, int pending) {
    long already = ownership.uncommittedBytes();
    return (already > 0 && already + bytes > settings.maxUncommittedBytes())
        || !limits.hasRoomFor(bytes)
        || pending >= settings.maxPending();
  }
}
