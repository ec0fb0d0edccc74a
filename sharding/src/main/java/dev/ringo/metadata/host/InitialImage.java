package dev.ringo.metadata.host;

import akka.actor.setup.Setup;
import dev.ringo.metadata.image.MetadataImage;

/** Lets a benchmark start a new cluster from an image that is not empty. */
public final class InitialImage extends Setup {

  private MetadataImage image;

  public InitialImage(MetadataImage image) {
    this.image = image;
  }

  /** Releases the image, because a setup lives as long as its actor system. */
  MetadataImage take() {
    MetadataImage taken = image;
    image = MetadataImage.EMPTY;
    return taken;
  }
}
