package dev.ringo.testkit.simulation;

import dev.ringo.replication.Capacity;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.ConfirmedRead;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.replication.ReplicaTracker;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The production rules, each with one injected bug. {@link MetadataScenarioTest} has a voter that
 * forgets its vote.
 */
enum BrokenRules implements Rules {
  /** The old owner's exclusion of Z succeeds after the new owner has read that Z is in sync. */
  A_LATE_EXCLUSION_SUCCEEDS {
    @Override
    public Ownership ownership(ChunkState claimed, Ownership.Effects effects) {
      var tracker =
          new ReplicaTracker(claimed) {
            Optional<ChunkState> afterExclusion() {
              return undecided()
                  .filter(it -> it.outOfSync().size() > state().outOfSync().size())
                  .flatMap(it -> state().with(it, it.replicaCount()));
            }
          };
      return new Ownership(tracker, effects) {
        @Override
        public void onState(ChunkState next) {
          super.onState(
              next.epoch().equals(epoch()) ? next : tracker.afterExclusion().orElse(next));
        }
      };
    }
  },

  /** Z continues alone and stops. X and Y return, and elect their old log. */
  AN_OUT_OF_SYNC_MAJORITY_IS_ELECTED {
    @Override
    public Ownership ownership(ChunkState claimed, Ownership.Effects effects) {
      return new Ownership(claimed, effects) {
        @Override
        protected ChunkState electorate() {
          return claimed.outOfSync().size() > claimed.inSync().size()
              ? trusting(claimed, claimed.replicas())
              : claimed;
        }
      };
    }
  },

  /** X and Y commit, a reader sees the entry, and Z recovers without it. */
  A_MAJORITY_COMMITS {
    @Override
    public ReplicaTracker tracker(ChunkState claimed) {
      return new ReplicaTracker(claimed) {
        @Override
        protected long committable(ToLongFunction<ReplicaId> match) {
          return ofMajority(required(), match);
        }
      };
    }
  },

  /** X and Y confirm a table's read after Z has taken writes. */
  A_MAJORITY_CONFIRMS_A_READ {
    @Override
    public ReplicaTracker tracker(ChunkState claimed) {
      return new ReplicaTracker(claimed) {
        @Override
        protected long confirmable(ToLongFunction<ReplicaId> round) {
          return claimed.info().isTable()
              ? ofMajority(required(), round)
              : super.confirmable(round);
        }
      };
    }
  },

  A_MAJORITY_CONFIRMS_A_READ_TO_A_CLIENT {
    @Override
    public ConfirmedRead confirmedRead() {
      return new ConfirmedRead() {
        @Override
        protected boolean isQuorum(List<ReplicaId> replicas, Set<ReplicaId> agreeing) {
          return 2 * replicas.stream().filter(agreeing::contains).count() > replicas.size();
        }
      };
    }
  },

  /** Z was replaced while it was absent, and returns looking complete. */
  A_REPLACED_REPLICA_IS_TRUSTED {
    @Override
    public ChunkState claimed(ChunkState recorded, ReplicaLog local) {
      return local.everCommitted() > 0 && !recorded.contains(local.self())
          ? trusting(
              recorded, Stream.concat(recorded.inSync().stream(), Stream.of(local.self())).toList())
          : recorded;
    }
  },

  AN_EXCLUSION_COUNTS_BEFORE_IT_IS_RECORDED {
    @Override
    public ReplicaTracker tracker(ChunkState claimed) {
      return new ReplicaTracker(claimed) {
        @Override
        protected List<ReplicaId> required() {
          return undecided().map(ChunkState.Change::inSync).orElse(state().inSync());
        }
      };
    }
  },

  AN_ADMISSION_COUNTS_ONLY_ONCE_IT_IS_RECORDED {
    @Override
    public ReplicaTracker tracker(ChunkState claimed) {
      return new ReplicaTracker(claimed) {
        @Override
        protected List<ReplicaId> required() {
          return state().inSync();
        }
      };
    }
  },

  A_REPLICA_ACCEPTS_A_LOWER_EPOCH {
    @Override
    public ReplicaLog replicaLog() {
      return new ReplicaLog() {
        @Override
        public Protocol.AppendReply reply(Protocol.Append append, Capacity capacity) {
          return append.epoch().equals(promised())
              ? super.reply(append, capacity)
              : new Protocol.Accepted(append.epoch(), append.end().index(), 0, capacity);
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

  READS_ARE_NOT_CONFIRMED {
    @Override
    public boolean readsAreConfirmed() {
      return false;
    }
  },

  A_CLIENT_ASKS_NO_OTHER_REPLICA {
    @Override
    public ConfirmedRead confirmedRead() {
      return new ConfirmedRead() {
        @Override
        public State state() {
          return basis().isPresent() ? State.CONFIRMED : State.WAITING;
        }
      };
    }
  },

  A_CLIENT_DOES_NOT_ASK_WHICH_EPOCH_A_REPLICA_FOLLOWS {
    @Override
    public ConfirmedRead confirmedRead() {
      return new ConfirmedRead() {
        private final Set<ReplicaId> answered = new HashSet<>();

        @Override
        public void onConfirmed(ReplicaId replica, Epoch promised) {
          answered.add(replica);
        }

        @Override
        public State state() {
          return basis().filter(by -> answered.containsAll(by.replicas())).isPresent()
              ? State.CONFIRMED
              : State.WAITING;
        }
      };
    }
  },

  A_TABLE_SKIPS_NO_VERSIONS {
    @Override
    public Ownership ownership(ChunkState claimed, Ownership.Effects effects) {
      ChunkState clean =
          new ChunkState(
              claimed.info(),
              claimed.epoch(),
              0,
              ChunkState.Status.NEW,
              claimed.inSync(),
              claimed.outOfSync(),
              claimed.committed(),
              false);
      return new Ownership(
          claimed.status() == ChunkState.Status.UNCLEAN ? clean : claimed, effects) {
        @Override
        protected ChunkState electorate() {
          return claimed;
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

  private static long ofMajority(List<ReplicaId> replicas, ToLongFunction<ReplicaId> reached) {
    return replicas.stream()
        .mapToLong(reached)
        .sorted()
        .skip((replicas.size() - 1) / 2)
        .findFirst()
        .orElse(0);
  }

  private static ChunkState trusting(ChunkState state, List<ReplicaId> inSync) {
    return new ChunkState(
        state.info(),
        state.epoch(),
        state.version(),
        state.status(),
        inSync,
        state.outOfSync(),
        LogPosition.ORIGIN,
        state.mayHaveLostEntries());
  }
}
