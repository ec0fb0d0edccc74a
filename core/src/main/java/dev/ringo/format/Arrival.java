package dev.ringo.format;

import java.nio.charset.StandardCharsets;

/**
 * The time at which an entry reached the cluster. Only entries whose id has another time carry it,
 * in a metadata frame that the entry's hash covers.
 *
 * @param second epoch second, by the cluster's clock
 * @param isRestored whether the caller chose the id. Otherwise the id was moved into the future to
 *     pass an erasure or the deduplication horizon
 * @param source for a mirrored entry, the cursor after it in its source; otherwise an empty string
 */
public record Arrival(long second, boolean isRestored, String source) {
  public Arrival(long second, boolean isRestored) {
    this(second, isRestored, "");
  }

  /** Returns the frame, which must be the first of its entry. */
  public byte[] metadataFrame() {
    return Frame.control(
        Frame.METADATA | Frame.BLOCKS | Frame.ARRIVAL,
        FieldWriter.encode(
            out -> {
              out.int64(second);
              out.int64(isRestored ? 1 : 0);
              out.raw(source.getBytes(StandardCharsets.US_ASCII));
            }));
  }

  static Arrival of(Frame metadataFrame) {
    FieldReader in = new FieldReader(metadataFrame.value());
    return new Arrival(
        in.int64(), in.int64() != 0, new String(in.raw(), StandardCharsets.US_ASCII));
  }
}
