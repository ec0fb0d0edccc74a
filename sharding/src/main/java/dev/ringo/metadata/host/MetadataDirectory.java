package dev.ringo.metadata.host;

import com.typesafe.config.Config;
import dev.ringo.format.file.CheckedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Finds the directory with all that a node needs to vote and to serve as a gateway: its metadata
 * log, certificates, first token, clock and address. By default it is the data directory.
 */
public final class MetadataDirectory {

  public static final String SETTING = "ringo.metadata.directory";

  /** The file in a data directory with the path of a separate metadata directory. */
  private static final String LINK = "metadata-directory";

  private MetadataDirectory() {}

  /** Returns empty for a member without a disk. */
  public static Optional<Path> of(Config config) {
    String key = config.getString(SETTING).isEmpty() ? "ringo.journal.directory" : SETTING;
    return config.getBoolean("ringo.store.on-disk")
        ? Optional.of(Path.of(config.getString(key)))
        : Optional.empty();
  }

  /** Returns the one that a data directory was last used with. */
  public static Path of(Path data) throws IOException {
    return Files.exists(data.resolve(LINK)) && !Files.exists(data.resolve(LogFiles.DIRECTORY))
        ? Path.of(CheckedFile.read(data.resolve(LINK)))
        : data;
  }

  /**
   * Makes {@link #of(Path)} return a separate directory. Writes only a change, since the disk may
   * be full.
   */
  public static void link(Path data, Path metadata) throws IOException {
    String path = metadata.toAbsolutePath().toString();
    try {
      if (CheckedFile.read(data.resolve(LINK)).equals(path)) {
        return;
      }
    } catch (IOException e) {
      // The file is missing or damaged.
    }
    CheckedFile.replace(data.resolve(LINK), path);
  }
}
