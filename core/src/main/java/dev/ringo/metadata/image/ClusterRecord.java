package dev.ringo.metadata.image;

import dev.ringo.format.CodecTag;
import dev.ringo.metadata.image.StoreRegistration.State;
import dev.ringo.ring.StoreId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A change of the stores, or of the members of the Akka cluster. Processes are given by their Akka
 * uids.
 */
public sealed interface ClusterRecord extends MetadataRecord {

  Optional<ClusterImage> applyTo(ClusterImage cluster, long offset);

  /** The format version rises as soon as all stores support a higher one, and never falls. */
  @Override
  default Optional<MetadataImage> applyTo(MetadataImage image, long offset) {
    return applyTo(image.cluster(), offset)
        .map(
            cluster ->
                image
                    .with(cluster)
                    .with(chunksAfter(image, cluster))
                    .withFormatVersion(
                        Math.max(image.formatVersion(), cluster.supportedFormatVersion())));
  }

  /** Returns the chunks after this record, given the image before it and the stores after it. */
  default ChunksImage chunksAfter(MetadataImage before, ClusterImage cluster) {
    return before.chunks();
  }

  /**
   * Adds or updates a store, and downs the processes that it replaces. It replaces an earlier store
   * of its node, and the one at its address if that is in memory or this one is new.
   *
   * @param basedOn the offset that the sender has seen. A late record of an exited process must not
   *     undo a later registration
   */
  @CodecTag(0)
  record RegisterStore(
      StoreId store, StoreLocation location, VoterProgress voter, DiskState disk, long basedOn)
      implements ClusterRecord {
    @Override
    public Optional<MetadataImage> applyTo(MetadataImage image, long offset) {
      return location.maxFormatVersion() < image.formatVersion()
          ? Optional.empty()
          : ClusterRecord.super.applyTo(image, offset);
    }

    @Override
    public ChunksImage chunksAfter(MetadataImage before, ClusterImage cluster) {
      // Whoever turns fsync off accepts its losses, but not those of an older directory.
      boolean isAccepted =
          before.cluster().find(store).filter(it -> it.history().isNewerThan(disk)).isEmpty();
      return cluster.find(store).orElseThrow().isRolledBack()
          ? before.chunks().afterRollback(store, isAccepted)
          : before.chunks();
    }

    @Override
    public Optional<ClusterImage> applyTo(ClusterImage cluster, long offset) {
      boolean isNew =
          disk.checkpoint().equals(Optional.of(0L)) && cluster.find(store.node()).isEmpty();
      Optional<StoreRegistration> before = cluster.find(store);
      Predicate<StoreRegistration> isReplaced =
          old ->
              old.store().node().equals(store.node())
                  || (old.location().address().equals(location.address())
                      && (old.location().isInMemory() || isNew));
      if (cluster.isForgotten(store)
          || cluster.stores().stream().filter(isReplaced).anyMatch(old -> old.offset() > basedOn)) {
        return Optional.empty();
      }
      State state =
          cluster
              .findProcess(location.uid())
              .map(StoreRegistration::state)
              .filter(State::hasJoined)
              .orElse(State.REGISTERED);
      StoreHistory known = before.map(StoreRegistration::history).orElse(StoreHistory.NONE);
      StoreHistory history =
          cluster.findProcess(location.uid()).isPresent() ? known : known.afterStart(disk, offset);
      return Optional.of(
          cluster
              .down(isReplaced.and(old -> old.location().uid() != location.uid()))
              .without(isReplaced)
              .with(new StoreRegistration(store, location, voter, offset, state, history))
              .at(offset));
    }
  }

  /**
   * Removes a store that is leaving, unless it has registered again after the offset {@code
   * basedOn}.
   */
  @CodecTag(1)
  record UnregisterStore(StoreId store, long basedOn) implements ClusterRecord {
    @Override
    public Optional<ClusterImage> applyTo(ClusterImage cluster, long offset) {
      return cluster
          .find(store)
          .filter(it -> it.offset() <= basedOn)
          .map(it -> cluster.without(it::equals).at(offset));
    }
  }

  /**
   * Removes stores forever, even unregistered ones. At least one registered store must remain. They
   * should be absent: the vote of a running one ends at once, which can cost the majority.
   */
  @CodecTag(2)
  record ForgetStores(List<StoreId> stores) implements ClusterRecord {
    @Override
    public ChunksImage chunksAfter(MetadataImage before, ClusterImage cluster) {
      return before.chunks().afterForgetting(stores);
    }

    @Override
    public Optional<ClusterImage> applyTo(ClusterImage cluster, long offset) {
      Predicate<StoreRegistration> isLost = it -> stores.contains(it.store());
      return Optional.of(cluster.down(isLost).withForgotten(stores).without(isLost).at(offset))
          .filter(after -> !after.stores().isEmpty());
    }
  }

  /** Records that a process has saved a checkpoint; see {@link StoreHistory}. */
  @CodecTag(3)
  record Checkpoint(long uid, long checkpoint) implements ClusterRecord {
    @Override
    public Optional<ClusterImage> applyTo(ClusterImage cluster, long offset) {
      return cluster
          .findProcess(uid)
          .map(StoreRegistration::history)
          .filter(it -> it.checkpoint() < checkpoint)
          .map(old -> cluster.update(List.of(uid), it -> it.with(old.withCheckpoint(checkpoint))));
    }
  }

  /**
   * Makes a process the first member of a new Akka cluster, and downs those of the last one, which
   * must be exactly {@code replaced}.
   */
  @CodecTag(4)
  record FormCluster(long uid, List<Long> replaced) implements ClusterRecord {
    @Override
    public Optional<ClusterImage> applyTo(ClusterImage cluster, long offset) {
      return cluster.joined().stream().map(it -> it.location().uid()).toList().equals(replaced)
          ? admit(cluster.down(replaced), uid, offset)
          : Optional.empty();
    }
  }

  /** Records that a process is in the same Akka cluster as a member. */
  @CodecTag(5)
  record JoinCluster(long uid, long member) implements ClusterRecord {
    @Override
    public Optional<ClusterImage> applyTo(ClusterImage cluster, long offset) {
      return cluster.hasJoined(member) ? admit(cluster, uid, offset) : Optional.empty();
    }
  }

  private static Optional<ClusterImage> admit(ClusterImage cluster, long uid, long offset) {
    return cluster
        .findProcess(uid)
        .filter(any -> !cluster.downed().contains(uid))
        .map(
            any ->
                cluster
                    .update(List.of(uid), it -> it.state().hasJoined() ? it : it.in(State.JOINED))
                    .at(offset));
  }

  /**
   * Downs processes, unless the members have changed after the offset {@code basedOn}. So two
   * processes never down each other.
   *
   * @param exited those of them whose exit is proven
   */
  @CodecTag(6)
  record DownMembers(long proposer, List<Long> uids, List<Long> exited, long basedOn)
      implements ClusterRecord {
    @Override
    public Optional<ClusterImage> applyTo(ClusterImage cluster, long offset) {
      return cluster.hasJoined(proposer) && cluster.version() <= basedOn
          ? Optional.of(
              cluster
                  .down(uids)
                  .update(exited, it -> it.location().isInMemory() ? it.in(State.LOST) : it)
                  .at(offset))
          : Optional.empty();
    }
  }

  /** Ends {@link ClusterImage#isRecoveryUnconfirmed}. */
  @CodecTag(7)
  record ConfirmRecovery() implements ClusterRecord {
    @Override
    public Optional<ClusterImage> applyTo(ClusterImage cluster, long offset) {
      return Optional.of(cluster.withUnconfirmedRecovery(false));
    }
  }

  /**
   * Downs a process whose disk has failed, and retires its store until that registers with a
   * working disk.
   */
  @CodecTag(8)
  record RetireStore(long uid, DiskFailure failure) implements ClusterRecord {
    @Override
    public Optional<ClusterImage> applyTo(ClusterImage cluster, long offset) {
      return cluster
          .findProcess(uid)
          .filter(it -> !it.isRetired())
          .map(
              any ->
                  cluster
                      .down(List.of(uid))
                      .update(List.of(uid), it -> it.with(it.history().retired(failure)))
                      .at(offset));
    }
  }

  /**
   * Records that a member has turned slow, or has recovered. Fewer than half of the stores can be
   * slow.
   */
  @CodecTag(9)
  record MarkSlow(long uid, boolean isSlow) implements ClusterRecord {
    @Override
    public Optional<ClusterImage> applyTo(ClusterImage cluster, long offset) {
      return cluster
          .findProcess(uid)
          .filter(it -> it.state() == (isSlow ? State.JOINED : State.SLOW))
          .filter(any -> !isSlow || 2 * (cluster.slow().size() + 1) < cluster.stores().size())
          .map(
              any ->
                  cluster
                      .update(List.of(uid), it -> it.in(isSlow ? State.SLOW : State.JOINED))
                      .at(offset));
    }
  }

  /** Announces a member's planned stop, like Kafka's controlled shutdown (KIP-841). */
  @CodecTag(10)
  record BeginShutdown(long uid) implements ClusterRecord {
    @Override
    public Optional<ClusterImage> applyTo(ClusterImage cluster, long offset) {
      return cluster.hasJoined(uid)
          ? Optional.of(cluster.update(List.of(uid), it -> it.in(State.STOPPING)).at(offset))
          : Optional.empty();
    }
  }
}
