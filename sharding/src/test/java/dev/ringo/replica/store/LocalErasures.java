package dev.ringo.replica.store;

import akka.actor.typed.ActorSystem;
import dev.ringo.format.file.Erasure;
import dev.ringo.metadata.image.ErasuresImage;
import dev.ringo.metadata.image.MetadataDelta;
import dev.ringo.metadata.image.MetadataImage;
import java.util.Optional;

/** Tells one actor system of an erasure, without a metadata log. */
public final class LocalErasures {
  private LocalErasures() {}

  public static void add(ActorSystem<?> system, Erasure erasure) {
    MetadataImage image = MetadataImage.EMPTY.with(ErasuresImage.EMPTY.with(erasure));
    ErasedKeys.get(system)
        .apply(new MetadataDelta(MetadataImage.EMPTY, image, Optional.empty()), true);
    // The erasure outlasts a snapshot that lacks it, and so the later changes of a real log.
    ErasedKeys.get(system)
        .apply(new MetadataDelta(image, MetadataImage.EMPTY, Optional.empty()), true);
  }
}
