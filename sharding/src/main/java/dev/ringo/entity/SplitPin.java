package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import akka.cluster.UniqueAddress;
import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.membership.StoreId;
import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.image.StoreRegistration;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.ring.DomainName;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Pins a bucket before an ownership accepts puts while known nodes are not members. They may run as
 * another cluster, find the bucket empty there, and delete it. The pin revokes that on reunion.
 */
final class SplitPin {

  /** The circumstances for which one pin suffices. */
  private record Split(Set<UniqueAddress> members, Set<StoreId> absent, long divergenceVersion) {}

  private final Catalog catalog;
  private final ClusterView view;
  private final DomainName domain;
  private final ActorRef<OwnerMessage> owner;

  private Membership membership;
  private ClusterImage known;
  private Split split;

  /** The write of the pin for {@link #split}; false until one has succeeded. */
  private CompletableFuture<Boolean> pin = CompletableFuture.completedFuture(false);

  SplitPin(ChunkContext chunk) {
    this.catalog = Catalog.get(chunk.actor().getSystem());
    this.view = chunk.view();
    this.domain = chunk.info().domain();
    this.owner = chunk.actor().getSelf();
  }

  /**
   * Whether puts may be appended now. Only puts start a pin, as it would abort a deletion that
   * merely reads. After a failure, the owner's next tick retries.
   */
  boolean ensure(BooleanSupplier hasPuts) {
    if (!catalog.policy(domain).marksBucket()) {
      return true;
    }
    refresh();
    boolean isDone = pin.isDone();
    if (split.absent().isEmpty() || (isDone && pin.join())) {
      return true;
    } else if (isDone && hasPuts.getAsBoolean()) {
      pin = catalog.pin(domain).toCompletableFuture();
      pin.minimalCompletionStage()
          .thenAccept(
              isPinned -> {
                if (isPinned) {
                  owner.tell(new ChunkOwner.Callback(() -> {}));
                }
              });
    }
    return false;
  }

  private void refresh() {
    if (view.membership().equals(membership) && view.image().equals(known)) {
      return;
    }
    membership = view.membership();
    known = view.image();
    Set<StoreId> absent =
        known.stores().stream()
            .map(StoreRegistration::store)
            .filter(store -> !membership.contains(store))
            .collect(Collectors.toSet());
    Split now = new Split(Set.copyOf(membership.addresses().values()), absent, 0);
    if (!now.equals(split)) {
      split = now;
      pin = CompletableFuture.completedFuture(false);
    }
  }
}
