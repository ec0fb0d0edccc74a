package dev.ringo.replication;

/**
 * The control records that end a chunk: first the seal, then the record that the next chunk exists.
 *
 * @param seal index of the seal, which no data follow; 0 if there is none
 * @param next index of the record that the domain's next chunk exists; 0 if there is none
 */
public record ChunkEnd(long seal, long next) {

  /** The end of an open chunk. */
  public static final ChunkEnd NONE = new ChunkEnd(0, 0);

  ChunkEnd with(Batch batch) {
    return switch (batch.kind()) {
      case SEAL -> new ChunkEnd(batch.first(), next);
      case NEXT -> new ChunkEnd(seal, batch.first());
      case DATA, BARRIER, COMPACTED -> this;
    };
  }

  /** Returns the end that remains when the log is truncated after an index. */
  ChunkEnd upTo(long index) {
    return seal <= index && next <= index
        ? this
        : new ChunkEnd(seal <= index ? seal : 0, next <= index ? next : 0);
  }

  public boolean isSealed() {
    return seal > 0;
  }

  /** Whether the chunk is closed in a log that is committed up to an index. */
  public boolean isClosedBy(long committed) {
    return next > 0 && next <= committed;
  }
}
