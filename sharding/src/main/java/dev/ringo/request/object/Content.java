package dev.ringo.request.object;

import dev.ringo.format.Digests;
import dev.ringo.storage.blob.SpooledBlob;
import java.util.HexFormat;
import java.util.Optional;

/** The value of a new entry: a spooled file if there is one, and otherwise the bytes. */
public record Content(byte[] bytes, Optional<SpooledBlob> file) {

  public static final Content EMPTY = of(new byte[0]);

  public static Content of(byte[] bytes) {
    return new Content(bytes, Optional.empty());
  }

  public long length() {
    return file.map(blob -> blob.value().length()).orElse((long) bytes.length);
  }

  /** Returns the MD5 in lower-case hex. */
  public String md5() {
    return HexFormat.of()
        .formatHex(
            file.map(blob -> blob.value().md5()).orElseGet(() -> Digests.md5().digest(bytes)));
  }
}
