package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.frames;
import static dev.ringo.replication.Scripts.granted;
import static dev.ringo.replication.Scripts.log;
import static dev.ringo.replication.Scripts.state;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.Ownership.Phase;
import dev.ringo.replication.Protocol.Claim;
import java.util.ArrayList;
import java.util.List;

/** An ownership of the replicas A, B and C in epoch 5, whose effects are recorded. */
abstract class OwnershipScript {

  final List<String> effects = new ArrayList<>();
  Ownership ownership = owner(state(LogPosition.ORIGIN, A, B, C));

  final Ownership owner(ChunkState claimed) {
    return new Ownership(claimed, new Recorder());
  }

  /** Records the effects of an ownership. */
  private final class Recorder implements Ownership.Effects {
    @Override
    public void open(ReplicaId replica, Claim claim) {
      effects.add("open " + name(replica));
    }

    @Override
    public void close(ReplicaId replica) {
      effects.add("close " + name(replica));
    }

    @Override
    public void drop(ReplicaId replica) {
      effects.add("drop " + name(replica));
    }

    @Override
    public void propose(ChunkState.Change change) {
      effects.add("propose " + change.inSync().stream().map(OwnershipScript::name).toList());
    }

    @Override
    public void begin(ReplicaId replica, EpochRuns log) {
      effects.add("begin " + name(replica) + " at " + log.last());
    }

    @Override
    public void offer(Batch batch) {
      effects.add("offer " + batch.kind() + " " + batch.first() + " to " + batch.last());
    }

    @Override
    public void confirm(long round) {
      effects.add("confirm " + round);
    }

    @Override
    public void onServing() {
      effects.add("serving");
    }

    @Override
    public void publish(OwnedLog log) {}

    @Override
    public void committed(long committed, long byAll) {
      effects.add("committed " + committed + ", by all " + byAll);
    }

    @Override
    public void onConfirmed(long round) {
      effects.add("confirmed " + round);
    }

    @Override
    public void onLost(Epoch by) {
      effects.add("lost to " + by.number());
    }
  }

  private static String name(ReplicaId replica) {
    return String.valueOf((char) ('A' + replica.node().position().high() - 1));
  }

  final List<String> happened() {
    List<String> since = List.copyOf(effects);
    effects.clear();
    return since;
  }

  /** Lets the metadata log accept the undecided change, if there is one. */
  final void decide() {
    ownership
        .tracker
        .undecided()
        .flatMap(it -> ownership.state().with(it, 3))
        .ifPresent(ownership::onState);
  }

  final void match(long index, ReplicaId... replicas) {
    List.of(replicas).forEach(it -> ownership.onMatched(it, index, Capacity.ALL));
  }

  final long append() {
    return ownership.append(frames(1, 1), 1);
  }

  /** Serves with A and B in sync. C has not answered. */
  final void serve() {
    serveWith(A, B);
  }

  final void serveWith(ReplicaId... inSync) {
    ownership.start();
    List.of(inSync).forEach(it -> ownership.onGranted(it, granted(5, log())));
    match(1, inSync);
    ownership.change(List.of(inSync), List.of());
    decide();
    assertThat(ownership.phase()).isEqualTo(Phase.SERVING);
    effects.clear();
  }
}
