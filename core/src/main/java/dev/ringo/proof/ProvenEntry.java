package dev.ringo.proof;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.format.Placeholder;
import dev.ringo.format.ValueDigest;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.PartList;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * An entry without its value, and its position in the tree of its chunk.
 *
 * @param index from 1
 * @param entry the bytes of the entry in hex, up to the value; all of them if the value is a blob
 *     or a list of parts
 * @param path the proof of {@link MerkleTree#inclusion}, in hex
 */
public record ProvenEntry(
    @JsonProperty("index") long index,
    @JsonProperty("entry") String entry,
    @JsonProperty("path") List<String> path) {

  /**
   * Creates the proof of an entry.
   *
   * @param entry the whole entry, with its metadata frames
   */
  public static ProvenEntry of(long index, byte[] entry, List<byte[]> path) {
    EntryScan scan = new EntryScan(entry, 0);
    scan.next();
    int length =
        isReference(scan)
            ? entry.length
            : entry.length - scan.frame().valueLength() - Frame.MAGIC_BYTES;
    return new ProvenEntry(index, Hex.of(Arrays.copyOf(entry, length)), Hex.of(path));
  }

  /**
   * Returns the whole entry if this value belongs to it, and the entry to a chunk with this root;
   * empty if not.
   */
  public Optional<EntryScan> check(InputStream value, ChunkRoot chunk) throws IOException {
    byte[] known = Hex.bytes("entry", entry);
    try {
      byte[] whole = isComplete(known) ? known : withValue(known, value);
      EntryScan scan = new EntryScan(whole, 0);
      scan.next();
      int valueAt = whole.length - scan.frame().valueLength() - Frame.MAGIC_BYTES;
      boolean isValid =
          scan.end() == whole.length
              && scan.frame().isIntact()
              && !scan.frame().has(Frame.SKIP)
              && kindOf(scan).hasContent()
              // An erased frame only states its hash, so a forged one could claim any hash.
              && !Frame.at(whole, 0).has(Frame.ERASED)
              && (isReference(scan)
                  ? whole == known && hasDigests(scan, value)
                  : known.length == valueAt)
              && isIn(chunk, MerkleTree.leaf(Placeholder.hash(whole, 0, whole.length)));
      return isValid ? Optional.of(scan) : Optional.empty();
    } catch (DamagedEntryException e) {
      return Optional.empty();
    }
  }

  /** Whether an entry has only the digests of its content. */
  private static boolean isReference(EntryScan entry) {
    return entry.isBlob() || kindOf(entry) == EntryKind.MANIFEST;
  }

  /** Whether a whole entry is a value of its key, unlike a part or a delete marker in a bucket. */
  public static boolean hasContent(byte[] entry) {
    EntryScan scan = new EntryScan(entry, 0);
    return scan.next() && kindOf(scan).hasContent();
  }

  private static EntryKind kindOf(EntryScan entry) {
    return Attributes.of(MetadataCodec.fromEntry(entry)).kind();
  }

  private static boolean isComplete(byte[] entry) {
    try {
      EntryScan scan = new EntryScan(entry, 0);
      return scan.next() && isReference(scan);
    } catch (DamagedEntryException e) {
      return false;
    }
  }

  private static byte[] withValue(byte[] head, InputStream value) throws IOException {
    byte[] valueBytes = value.readNBytes(Integer.MAX_VALUE / 2);
    byte[] end = Frame.afterValue();
    return ByteBuffer.allocate(head.length + valueBytes.length + end.length)
        .put(head)
        .put(valueBytes)
        .put(end)
        .array();
  }

  private static boolean hasDigests(EntryScan entry, InputStream value) throws IOException {
    if (!entry.isBlob()) {
      return PartList.decode(entry.frame().value()).matches(value);
    }
    ValueDigest digest = new ValueDigest();
    byte[] buffer = new byte[64 * 1024];
    for (int read = value.read(buffer); read >= 0; read = value.read(buffer)) {
      digest.add(ByteBuffer.wrap(buffer, 0, read));
    }
    return entry.blobRef().orElseThrow().hasSameContentAs(digest.describe(entry.frame().id()));
  }

  private boolean isIn(ChunkRoot chunk, byte[] leaf) {
    byte[] root = MerkleTree.rootOf(leaf, index - 1, chunk.entries(), Hex.hashes(path));
    return chunk.root().equals(Hex.of(root));
  }
}
