package dev.ringo.bucket;

import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.objects.Bucket;
import dev.ringo.ring.DomainName;
import java.util.Optional;

/** The buckets that this node maintains: those whose first chunk the ring places on it. */
record LocalBuckets(Catalog catalog, ClusterView view) {

  /** Returns a bucket if it exists, and this node maintains it. */
  Optional<Bucket> find(DomainName name) {
    return catalog
        .find(name)
        .filter(entry -> catalog.policy(name).marksBucket() && isPlacedHere(entry))
        // A standby gets the deletions of its source.
        .filter(entry -> !catalog.policy(name).isStandby())
        .map(entry -> new Bucket(name, catalog.policy(name)));
  }

  private boolean isPlacedHere(CatalogEntry entry) {
    return view.self()
        .filter(
            self ->
                view.membership().ring().placement(entry.firstChunk().id(), 1).contains(self.id()))
        .isPresent();
  }
}
