package dev.ringo.journal;

import dev.ringo.format.file.InfoFile;
import dev.ringo.format.Digests;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;

/** The name of a persistent actor's directory. */
final class DirectoryName {

  /** Longest name in bytes; file systems allow 255. */
  private static final int LONGEST = 200;

  /** The files of the journal itself. An id with such a name has its first letter encoded. */
  private static final Set<String> TAKEN = Set.of(InfoFile.NAME, "lock", "commit-0", "commit-1");

  private DirectoryName() {}

  /** Returns the percent-encoded persistence id; a long one is cut, and followed by its SHA-256. */
  static String of(String persistenceId) {
    StringBuilder name = new StringBuilder();
    for (byte b : persistenceId.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (b & 0xff);
      boolean isTaken = name.isEmpty() && TAKEN.contains(persistenceId);
      if (!isTaken && c < 0x80 && (Character.isLetterOrDigit(c) || c == '-' || c == '_')) {
        name.append(c);
      } else {
        name.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
      }
    }
    if (name.length() <= LONGEST) {
      return name.toString();
    }
    String digest =
        HexFormat.of()
            .formatHex(Digests.sha256().digest(persistenceId.getBytes(StandardCharsets.UTF_8)));
    return name.substring(0, LONGEST - digest.length() - 1) + "." + digest;
  }

  /** Decodes a name; of a long persistence id, the result has only the first part. */
  static Optional<String> persistenceId(String directoryName) {
    try {
      return Optional.of(URLDecoder.decode(directoryName, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
