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

/** The image at a committed position. Immutable. */
public record MetadataSnapshot(
    Incarnation incarnation, MetadataPosition position, MetadataImage image) {

  /** The state of a member without a log. */
  public static final MetadataSnapshot NONE =
      new MetadataSnapshot(Incarnation.NONE, new MetadataPosition(0, 0, 0), MetadataImage.EMPTY);

  static final BinaryCodec<MetadataSnapshot> CODEC = BinaryCodec.of(MetadataSnapshot.class);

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
    return new MetadataSnapshot(
        incarnation.next(founder), position.after(position.term() + 1, id), first);
  }

  List<byte[]> toParts(int partBytes) {
    byte[] all = CODEC.encode(this);
    return IntStream.iterate(0, from -> from < all.length, from -> from + partBytes)
        .mapToObj(from -> Arrays.copyOfRange(all, from, Math.min(all.length, from + partBytes)))
        .toList();
  }

  static MetadataSnapshot fromParts(List<byte[]> parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    parts.forEach(all::writeBytes);
    return CODEC.read(all.toByteArray());
  }
}
