package dev.ringo.replication;

import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryScan;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Entries as separate byte arrays.
 *
 * @param each the frames of each entry
 */
record Entries(List<byte[]> each) {

  static Entries split(byte[] batch) {
    List<byte[]> each = new ArrayList<>();
    for (EntryScan scan = new EntryScan(batch, 0); scan.next(); ) {
      each.add(Arrays.copyOfRange(batch, scan.start(), scan.end()));
    }
    return new Entries(each);
  }

  boolean isEmpty() {
    return each.isEmpty();
  }

  byte[] bytes() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    each.forEach(bytes::writeBytes);
    return bytes.toByteArray();
  }

  /** Returns the entries' blob references. */
  List<BlobRef> blobs() {
    return each.stream().flatMap(entry -> blobOf(entry).stream()).toList();
  }

  /** Returns the entries that do not refer to these blobs. */
  Entries without(Set<String> blobs) {
    return new Entries(
        each.stream()
            .filter(entry -> blobOf(entry).filter(v -> blobs.contains(v.name())).isEmpty())
            .toList());
  }

  private static Optional<BlobRef> blobOf(byte[] entry) {
    EntryScan scan = new EntryScan(entry, 0);
    return scan.next() ? scan.blobRef() : Optional.empty();
  }
}
