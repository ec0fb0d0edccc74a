package dev.ringo.metadata.image;

import dev.ringo.format.CodecTag;
import dev.ringo.membership.StoreId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** A change of the metadata. Every member applies the same records in the same order. */
public sealed interface MetadataRecord {

  /**
   * Returns the image after this record, or empty if the image forbids it. Deterministic, and never
   * throws.
   */
  Optional<MetadataImage> applyTo(MetadataImage image, long offset);

  /**
   * Adds or updates a store. It replaces an earlier store of its node, and one in memory at its
   * address.
   *
   * @param basedOn the offset that the sender has seen. A late record of an exited process must not
   *     undo a later registration
   */
  @CodecTag(0)
  record RegisterStore(StoreId store, StoreLocation location, VoterProgress voter, long basedOn)
      implements MetadataRecord {
    @Override
    public Optional<MetadataImage> applyTo(MetadataImage image, long offset) {

      Predicate<StoreRegistration> replaced =
          old ->
              old.store().node().equals(store.node())
                  || (old.location().isInMemory()
                      && old.location().address().equals(location.address()));
      boolean isStale =
          image.stores().stream().filter(replaced).anyMatch(old -> old.offset() > basedOn);
      return isStale || image.forgotten().contains(store)
          ? Optional.empty()
          : Optional.of(
              image.without(replaced).with(new StoreRegistration(store, location, voter, offset)));
    }
  }

  /**
   * Removes a store that is leaving, unless it has registered again after the offset {@code
   * basedOn}.
   */
  @CodecTag(1)
  record UnregisterStore(StoreId store, long basedOn) implements MetadataRecord {
    @Override
    public Optional<MetadataImage> applyTo(MetadataImage image, long offset) {
      return image
          .find(store)
          .filter(it -> it.offset() <= basedOn)
          .map(it -> image.without(it::equals));
    }
  }

  /**
   * Removes stores forever, even unregistered ones. At least one registered store must remain. They
   * should be absent: the vote of a running one ends at once, which can cost the majority.
   */
  @CodecTag(2)
  record ForgetStores(List<StoreId> stores) implements MetadataRecord {
    @Override
    public Optional<MetadataImage> applyTo(MetadataImage image, long offset) {
      return Optional.of(image.without(it -> stores.contains(it.store())).withForgotten(stores))
          .filter(after -> !after.stores().isEmpty());
    }
  }
}
