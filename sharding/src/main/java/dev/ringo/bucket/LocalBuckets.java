package dev.ringo.bucket;

import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.objects.Bucket;
import java.util.List;

/** The buckets that this node maintains: those whose first chunk the ring places on it. */
record LocalBuckets(Catalog catalog, ClusterView view) {

  List<Bucket> list() {
    return catalog
        .buckets()
        .flatMap(name -> catalog.find(name).stream())
        .filter(this::isPlacedHere)
        .map(entry -> new Bucket(entry.domain(), catalog.policy(entry.domain())))
        .toList();
  }

  private boolean isPlacedHere(CatalogEntry entry) {
    return view.self()
        .filter(
            self ->
                view.membership().ring().placement(entry.firstChunk().id(), 1).contains(self.id()))
        .isPresent();
  }
}
