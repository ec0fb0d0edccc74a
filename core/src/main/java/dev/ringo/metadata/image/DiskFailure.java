package dev.ringo.metadata.image;

import dev.ringo.format.CodecTag;

/** Why a store is retired; see {@code docs/design/faults.md#broken-disks}. */
public enum DiskFailure {
  @CodecTag(0)
  IO_ERROR("its disk returns errors"),
  @CodecTag(1)
  READ_ONLY("its disk is read-only"),
  @CodecTag(2)
  MISSING("its directory is missing"),
  @CodecTag(3)
  STALLED("its disk does not respond");

  private final String description;

  DiskFailure(String description) {
    this.description = description;
  }

  /** Returns a clause about the node. */
  public String description() {
    return description;
  }
}
