package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.B;
import static dev.ringo.replication.Scripts.C;
import static dev.ringo.replication.Scripts.INFO;
import static dev.ringo.replication.Scripts.epoch;
import static dev.ringo.replication.Scripts.first;
import static dev.ringo.replication.Scripts.granted;
import static dev.ringo.replication.Scripts.log;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.Ownership.Phase;
import dev.ringo.replication.Protocol.Claim;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** An ownership of the replicas A, B and C in epoch 5, whose effects are recorded. */
abstract class OwnershipScript {

  final List<String> effects = new ArrayList<>();
  final Ownership ownership = owner(first(A, B, C));

  final Ownership owner(ReplicaSetAt replicas) {
    return owner(epoch(5), replicas);
  }

  final Ownership owner(Epoch claimed, ReplicaSetAt replicas) {
    return new Ownership(claimed, INFO, replicas, new Recorder());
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

  final void excuse(ReplicaId... outOfReach) {
    ownership.excuse(Set.of(outOfReach), Set.of(), replica -> true);
  }

  final void serve() {
    ownership.start(Set.of(), true);
    ownership.onGranted(A, granted(5, log(), first(A, B, C)));
    ownership.onGranted(B, granted(5, log(), first(A, B, C)));
    ownership.onMatched(A, 1, Capacity.ALL);
    ownership.onMatched(B, 1, Capacity.ALL);
    excuse(C);
    assertThat(ownership.phase()).isEqualTo(Phase.SERVING);
    effects.clear();
  }
}
