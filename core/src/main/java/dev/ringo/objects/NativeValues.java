package dev.ringo.objects;

import dev.ringo.format.BlobRef;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Digests;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.MetadataCodec;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** The forms in which a put of the native API is stored, which depend on the bucket's settings. */
public final class NativeValues {
  private NativeValues() {}

  /** Returns the metadata of a put into a bucket without versioning. */
  public static Metadata asNullVersion(Metadata metadata, byte[] md5) {
    return Attributes.of(EntryKind.VALUE)
        .withEtag(HexFormat.of().formatHex(md5))
        .asNullVersion()
        .applyTo(metadata);
  }

  /**
   * Returns the content hashes that a put has as a plain version and as the null version. Its first
   * attempt may have either, as versioning or object lock may have been enabled since.
   */
  public static List<Integer> contentHashesOf(EntryScan put) {
    try {
      Metadata stored = MetadataCodec.fromEntry(put);
      if (Attributes.of(stored).origin().isPresent()) {
        // The attributes of a restored entry come from its writer.
        return List.of();
      }
      Metadata plain = Attributes.NONE.applyTo(stored);
      byte[] md5 =
          put.blobRef()
              .map(BlobRef::md5)
              .orElseGet(() -> Digests.md5().digest(put.frame().value()));
      return List.of(hashOf(put, plain), hashOf(put, asNullVersion(plain, md5)));
    } catch (DamagedEntryException | IllegalArgumentException e) {
      return List.of();
    }
  }

  private static int hashOf(EntryScan put, Metadata metadata) {
    byte[] frame = MetadataCodec.toFrame(metadata);
    return put.contentHashWith(
        frame.length == 0 ? Optional.empty() : Optional.of(Frame.at(frame, 0)));
  }
}
