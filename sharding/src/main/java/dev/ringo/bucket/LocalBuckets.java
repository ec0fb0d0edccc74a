package dev.ringo.bucket;

import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.objects.Bucket;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The buckets that this node maintains: those whose first chunk the ring places on it. */
record LocalBuckets(Catalog catalog, ClusterView view) {

  private static final int PAGE_SIZE = 500;

  List<Bucket> list() {
    return Stream.iterate(
            catalog.page(Optional.empty(), PAGE_SIZE),
            page -> !page.isEmpty(),
            page -> catalog.page(Optional.of(page.get(page.size() - 1).domain()), PAGE_SIZE))
        .flatMap(List::stream)
        .filter(entry -> catalog.policy(entry.domain()).marksBucket() && isPlacedHere(entry))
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
