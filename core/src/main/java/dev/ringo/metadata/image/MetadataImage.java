package dev.ringo.metadata.image;

import dev.ringo.membership.StoreId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The cluster's metadata at one offset of the log, after Kafka's class of the same name. Immutable.
 *
 * @param stores in the order of their last registrations
 * @param forgotten the stores that are refused forever
 */
public record MetadataImage(List<StoreRegistration> stores, List<StoreId> forgotten) {

  public static final MetadataImage EMPTY = new MetadataImage(List.of(), List.of());

  public MetadataImage {
    stores = List.copyOf(stores);
    forgotten = List.copyOf(forgotten);
  }

  public Optional<StoreRegistration> find(StoreId store) {
    return stores.stream().filter(it -> it.store().equals(store)).findAny();
  }

  /** Returns the store that has last registered with a voter id. */
  public Optional<StoreRegistration> find(VoterId voter) {
    return stores.stream().filter(it -> it.voter().id().equals(voter)).findAny();
  }

  MetadataImage with(StoreRegistration added) {
    return new MetadataImage(Stream.concat(stores.stream(), Stream.of(added)).toList(), forgotten);
  }

  MetadataImage without(Predicate<StoreRegistration> removed) {
    return new MetadataImage(stores.stream().filter(removed.negate()).toList(), forgotten);
  }

  MetadataImage withForgotten(List<StoreId> lost) {
    return new MetadataImage(
        stores, Stream.concat(forgotten.stream(), lost.stream()).distinct().toList());
  }
}
