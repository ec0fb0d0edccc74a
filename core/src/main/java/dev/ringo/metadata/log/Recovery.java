package dev.ringo.metadata.log;

import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.StoreRegistration;
import dev.ringo.ring.StoreId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The conditions for continuing without a majority of the voters. Every registered store must be
 * either declared lost or running, because an absent one could be part of a majority elsewhere, or
 * have a newer image.
 *
 * @param running the stores that were heard recently, the latest last
 */
record Recovery(MetadataSnapshot current, List<StoreId> lost, List<Sender> running) {
  private static final String REMEDY =
      "Its data is untouched: import what only it has with 'ringo salvage DIR', and start it"
          + " with an empty directory";

  static final String FORGOTTEN = "an operator has forgotten this node, which is final. " + REMEDY;

  /** Returns what prevents the recovery, and what to do about it. */
  Optional<String> obstacle() {
    if (survivors().findAny().isEmpty()) {
      return Optional.of("no store of the cluster would be left: start one that has its data");
    }
    return lost.stream()
        .filter(store -> last(store).isPresent())
        .findFirst()
        .map(store -> "node " + store.node() + " is running: stop it, or do not forget it")
        .or(() -> survivors().flatMap(store -> obstacleAt(store).stream()).findFirst());
  }

  private Optional<String> obstacleAt(StoreId store) {
    Optional<Sender> survivor = last(store);
    if (survivor.isEmpty()) {
      return Optional.of(
          "node " + store.node() + " is missing too: start it, or forget it as well");
    } else if (survivor.get().hasLeader()) {
      return Optional.of("node " + store.node() + " reaches a majority: send the request there");
    }
    return survivor
        .filter(it -> !it.position().equals(current.position()))
        .map(
            it ->
                "node "
                    + store.node()
                    + " has other metadata: try again, and forget it if this persists");
  }

  /** Returns the one survivor that may start the next incarnation. There must be no obstacle. */
  Sender founder() {
    return last(survivors().min(Comparator.naturalOrder()).orElseThrow()).orElseThrow();
  }

  /** Returns the first image of the next incarnation. There must be no obstacle. */
  MetadataImage image() {
    MetadataImage image =
        new ClusterRecord.ForgetStores(lost)
            .applyTo(current.image(), current.position().offset() + 1)
            .orElseThrow();
    return image
        .with(image.cluster().withUnconfirmedRecovery(true))
        .with(image.chunks().afterRecovery(image.domains()));
  }

  private Stream<StoreId> survivors() {
    return current.cluster().stores().stream()
        .map(StoreRegistration::store)
        .filter(store -> !lost.contains(store));
  }

  private Optional<Sender> last(StoreId store) {
    return running.stream()
        .filter(it -> it.store().equals(Optional.of(store)))
        .reduce((earlier, later) -> later);
  }

  /** Returns why a member must not join a cluster in this state. */
  static Optional<String> refusal(MetadataSnapshot current, Sender member) {
    if (member.store().filter(current.cluster()::isForgotten).isPresent()) {
      return Optional.of(FORGOTTEN);
    } else if (member.maxFormatVersion() < current.image().formatVersion()) {
      return Optional.of(
          "the cluster has format version %d, and this release supports only %d: upgrade it"
              .formatted(current.image().formatVersion(), member.maxFormatVersion()));
    }
    boolean isOfOldIncarnation =
        member.isRegistered() && !member.incarnation().continues(current.incarnation());
    return isOfOldIncarnation && member.store().flatMap(current.cluster()::find).isEmpty()
        ? Optional.of("the cluster was recovered without this node. " + REMEDY)
        : Optional.empty();
  }
}
