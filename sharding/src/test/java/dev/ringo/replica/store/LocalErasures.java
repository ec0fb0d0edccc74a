package dev.ringo.replica.store;

import dev.ringo.format.file.Erasure;
import dev.ringo.metadata.image.ErasuresImage;
import dev.ringo.metadata.image.MetadataDelta;
import dev.ringo.metadata.image.MetadataImage;
import java.util.Optional;

/** Tells one node of an erasure, without a metadata log. */
public final class LocalErasures {
  private LocalErasures() {}

  public static void add(ErasedKeys erased, Erasure erasure) {
    MetadataImage image = MetadataImage.EMPTY.with(ErasuresImage.EMPTY.with(erasure));
    erased.apply(new MetadataDelta(MetadataImage.EMPTY, image, Optional.empty()), true);
    // The erasure outlasts a snapshot that lacks it, and so the later changes of a real log.
    erased.apply(new MetadataDelta(image, MetadataImage.EMPTY, Optional.empty()), true);
  }
}
