package dev.ringo.metadata.log;

import dev.ringo.format.codec.BinaryCodec;
import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.image.Incarnation;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.VoterId;
import dev.ringo.metadata.storage.MemoryLogStorage;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The image at a committed position. Immutable.
 *
 * @param segments where each segment of the {@link Lineage} begins. The first has all that release
 *     0.1.0 has appended
 */
public record MetadataSnapshot(
    Incarnation incarnation,
    MetadataPosition position,
    MetadataImage image,
    List<MetadataPosition> segments) {

  private static final MetadataPosition ORIGIN = new MetadataPosition(0, 0, 0);

  /** The state of a member without a log. */
  public static final MetadataSnapshot NONE =
      new MetadataSnapshot(Incarnation.NONE, ORIGIN, MetadataImage.EMPTY, List.of(ORIGIN));

  private static final BinaryCodec<MetadataSnapshot> CODEC = BinaryCodec.of(MetadataSnapshot.class);

  /** Returns the newest state in the frames of a {@link LogHost#committedStorage}. */
  public static MetadataSnapshot read(List<byte[]> frames) {
    MemoryLogStorage storage = new MemoryLogStorage();
    storage.replace(frames);
    return new LocalCopy(storage, LogSettings.DEFAULT).current();
  }

  public ClusterImage cluster() {
    return image.cluster();
  }

  /** Returns the start of the next incarnation. Terms and offsets continue. */
  MetadataSnapshot nextIncarnation(VoterId founder, MetadataImage first) {
    byte[] id = BinaryCodec.of(VoterId.class).encode(founder);
    MetadataPosition start = position.after(position.term() + 1, id);
    return new MetadataSnapshot(incarnation.next(founder), start, first, segmentsWith(start));
  }

  /**
   * Returns the state after an entry. A segment begins with each term. One also begins when a store
   * joins or leaves, because a virtual machine that is restored with its memory keeps its term.
   */
  MetadataSnapshot after(MetadataEntry entry, MetadataPosition end, MetadataImage changed) {
    boolean isResized = changed.cluster().stores().size() != cluster().stores().size();
    boolean beginsSegment = entry.namesLeader() || (isResized && segments.size() > 1);
    return new MetadataSnapshot(
        incarnation, end, changed, beginsSegment ? segmentsWith(end) : segments);
  }

  private List<MetadataPosition> segmentsWith(MetadataPosition start) {
    return Stream.concat(segments.stream(), Stream.of(start)).toList();
  }

  Lineage lineage() {
    return new Lineage(segments, position);
  }

  byte[] encode() {
    return CODEC.encode(this);
  }

  /** Also reads a snapshot of release 0.1.0, which ends before the number of segments. */
  static MetadataSnapshot decode(byte[] bytes) {
    MetadataSnapshot found = CODEC.read(Arrays.copyOf(bytes, bytes.length + Integer.BYTES));
    return found.segments.isEmpty()
        ? new MetadataSnapshot(found.incarnation, found.position, found.image, NONE.segments)
        : found;
  }

  List<byte[]> toParts(int partBytes) {
    byte[] all = encode();
    return IntStream.iterate(0, from -> from < all.length, from -> from + partBytes)
        .mapToObj(from -> Arrays.copyOfRange(all, from, Math.min(all.length, from + partBytes)))
        .toList();
  }

  static MetadataSnapshot fromParts(List<byte[]> parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    parts.forEach(all::writeBytes);
    return decode(all.toByteArray());
  }
}
