package dev.ringo.testkit.simulation;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ConfirmedRead;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Quorum;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.replication.Rollover;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The production rules, each with one injected bug. Three further bugs cause harm too rarely to be
 * found like this: to commit entries of older epochs by counting, to go idle while a replica is
 * excused, and to read a domain with the reply of a majority. Tests of the rules cover them.
 */
enum BrokenRules implements Rules {
  A_REPLICA_GRANTS_A_LOWER_EPOCH {
    @Override
    public ReplicaLog replicaLog() {
      return new ReplicaLog() {
        @Override
        public Optional<Event> claimed(Claim claim) {
          return claim.epoch().equals(promised())
              ? Optional.empty()
              : Optional.of(
                  new Claimed(claim.replica(), claim.epoch(), claim.info(), claim.replicaSet()));
        }
      };
    }
  },

  A_LEARNER_VOTES(24_700) {
    @Override
    public Ownership ownership(
        Epoch epoch, ChunkInfo info, ReplicaSetAt replicas, Ownership.Effects effects) {
      Set<ReplicaId> learners = new HashSet<>();
      Quorum withLearners =
          new Quorum(replicas) {
            @Override
            protected long reachedByMajority(
                ReplicaSet inForce, ToLongFunction<ReplicaId> reached) {
              Stream<ReplicaId> others =
                  learners.stream().filter(learner -> !inForce.contains(learner));
              long[] sorted =
                  LongStream.concat(
                          inForce.members().stream().mapToLong(reached), others.mapToLong(reached))
                      .sorted()
                      .toArray();
              return sorted[sorted.length - inForce.majority()];
            }
          };
      return new Ownership(epoch, info, withLearners, effects) {
        @Override
        public void addLearner(ReplicaId replica) {
          learners.add(replica);
          super.addLearner(replica);
        }
      };
    }
  },

  ONE_REPLICA_IS_ENOUGH_TO_COMMIT {
    @Override
    public Quorum quorum(ReplicaSetAt replicas) {
      return new Quorum(replicas) {
        @Override
        protected long reachedByMajority(ReplicaSet inForce, ToLongFunction<ReplicaId> reached) {
          return inForce.members().stream().mapToLong(reached).max().orElseThrow();
        }
      };
    }
  },

  A_MAJORITY_IS_ENOUGH_TO_COMMIT {
    @Override
    public Quorum quorum(ReplicaSetAt replicas) {
      return new Quorum(replicas) {
        @Override
        protected boolean canCommitWithout(ReplicaId replica) {
          return true;
        }
      };
    }
  },

  NOBODY_SAYS_THAT_IT_WENT_ON_ALONE(5_950) {
    @Override
    public ReplicaLog replicaLog() {
      return new ReplicaLog() {
        @Override
        public ReplicaSetAt replicaSet() {
          ReplicaSetAt known = super.replicaSet();
          return new ReplicaSetAt(known.position(), known.replicas(), LogPosition.ORIGIN);
        }
      };
    }
  },

  A_CHUNK_ENDS_BEFORE_ITS_END_IS_COMMITTED {
    @Override
    public ReplicaLog replicaLog() {
      return new ReplicaLog() {
        @Override
        public Optional<Event> closeEvent() {
          return !isClosed() && end().isSealed()
              ? Optional.of(new Closed(end()))
              : Optional.empty();
        }
      };
    }
  },

  A_LOST_STORE_KEEPS_ITS_ID {
    @Override
    public boolean lossMakesNewStore() {
      return false;
    }
  },

  A_CREATOR_IS_PROMISED_NOTHING {
    @Override
    public boolean creationIsReserved() {
      return false;
    }
  },

  THE_PROMISE_TO_A_CREATOR_IS_FORGOTTEN(8_400) {
    @Override
    public boolean reservationSurvivesRestart() {
      return false;
    }
  },

  EVERY_OWNER_OF_A_SEALED_CHUNK_PERMITS_A_CREATION(1_750) {
    @Override
    public Rollover rollover(
        Ownership ownership, Rollover.Timeouts timeouts, Rollover.Successor successor) {
      return new Rollover(ownership, timeouts, successor) {
        @Override
        protected boolean mayPermit() {
          return true;
        }
      };
    }
  },

  READS_ARE_NOT_CONFIRMED {
    @Override
    public boolean readsAreConfirmed() {
      return false;
    }
  },

  A_CLIENT_ASKS_NO_OTHER_REPLICA(250) {
    @Override
    public ConfirmedRead confirmedRead(boolean isOfTable) {
      return new ConfirmedRead(isOfTable) {
        @Override
        public State state() {
          return basis().isPresent() ? State.CONFIRMED : State.WAITING;
        }
      };
    }
  },

  A_CLIENT_DOES_NOT_ASK_WHICH_EPOCH_A_REPLICA_FOLLOWS(250) {
    @Override
    public ConfirmedRead confirmedRead(boolean isOfTable) {
      return new ConfirmedRead(isOfTable) {
        private final Set<ReplicaId> answered = new HashSet<>();

        @Override
        public void onConfirmed(ReplicaId replica, Epoch promised) {
          answered.add(replica);
        }

        @Override
        public State state() {
          return basis().filter(by -> by.replicas().hasMajority(answered)).isPresent()
              ? State.CONFIRMED
              : State.WAITING;
        }
      };
    }
  },

  THE_DEDUPLICATION_WINDOW_IS_LOST_ON_TAKEOVER {
    @Override
    public boolean deduplicationSurvivesTakeover() {
      return false;
    }
  };

  private final long firstSeed;

  BrokenRules() {
    this(1);
  }

  BrokenRules(long firstSeed) {
    this.firstSeed = firstSeed;
  }

  /**
   * Returns the first seed of the search for a broken world. For rare bugs, it is a little below a
   * known one, which saves thousands of worlds. After a change of the protocol, the search finds
   * another one.
   */
  long firstSeed() {
    return firstSeed;
  }

  /** None of these bugs involves a transfer, which would change the schedules of known seeds. */
  @Override
  public boolean transfersChunks() {
    return false;
  }
}
