package dev.ringo.testkit.simulation;

import dev.ringo.replica.memory.Promises;
import dev.ringo.replication.Capacity;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol.Append;
import dev.ringo.replication.Protocol.AppendReply;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.ClaimReply;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.replication.Survey;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import dev.ringo.storage.log.TableLog;
import java.util.Optional;

/** A node of a {@link RecoveryWorld}, with at most one replica of the table. */
final class RecoveryNode {

  static final long STORE = 1;

  private static final ChunkId CHUNK = ChunkId.of(0, RecoveryWorld.TABLE);

  final int index;
  final NodeId id;
  private final Promises promises = new Promises();
  ReplicaLog log = new ReplicaLog();
  TableLog table = new TableLog(1);

  /** The nodes of one side form a cluster, and reach no others. */
  int side;

  boolean wasForgotten;

  RecoveryNode(int index) {
    this.index = index;
    this.id = new NodeId(new RingPosition(0, index));
  }

  boolean holds(ReplicaId replica) {
    return replica.equals(log.self());
  }

  Survey.Answer survey(Optional<Epoch> reservation) {
    if (log.exists()) {
      Survey.Found found = new Survey.Found(log.info(), log.replicaSet(), log.promised());
      return new Survey.Answer(log.self(), Optional.of(found), promises.floorOf(CHUNK));
    }
    reservation.ifPresent(epoch -> promises.apply(new Promises.Reserved(CHUNK, epoch)));
    return new Survey.Answer(
        promises.creatable(CHUNK, id, STORE), Optional.empty(), promises.floorOf(CHUNK));
  }

  /** Returns the reply to a claim; empty while the node has another replica. */
  Optional<ClaimReply> claim(Claim claim) {
    Optional<ClaimReply> refusal = promises.refusal(claim, STORE, log.exists());
    if (refusal.isPresent() || !log.isOrMayBe(claim.replica())) {
      return refusal;
    }
    log.claimed(claim).ifPresent(log::apply);
    return Optional.of(log.reply(claim));
  }

  AppendReply append(Append append) {
    if (log.appended(append).orElse(null) instanceof ReplicaLog.Appended event) {
      log.apply(event);
      table = table.upTo(event.keep());
      event.batches().forEach(batch -> table = table.plus(batch, log.committed()));
    }
    return log.reply(append, Capacity.ALL);
  }

  /** Drops or quarantines the replica. */
  void remove(Epoch owner) {
    if (log.mayBeDroppedBy(owner)) {
      promises.apply(new Promises.Gone(CHUNK, log.self(), log.promised()));
      log = new ReplicaLog();
      table = new TableLog(1);
    }
  }
}
