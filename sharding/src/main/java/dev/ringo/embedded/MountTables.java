package dev.ringo.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The file systems that should be mounted and those that are, in the format of fstab(5). */
record MountTables(Path configured, Path mounted) {

  static final MountTables SYSTEM =
      new MountTables(Path.of("/etc/fstab"), Path.of("/proc/self/mounts"));

  /**
   * Fails if an existing directory belongs on a file system that is not mounted, like systemd's
   * {@code RequiresMountsFor}. Passes on a system without these tables.
   */
  void requireMountsFor(Path directory) throws IOException {
    if (!Files.isReadable(configured) || !Files.isReadable(mounted)) {
      return;
    }
    Path real = directory.toRealPath();
    for (Path listed : mountPointsIn(configured)) {
      Path expected =
          Files.isSymbolicLink(listed) && Files.exists(listed) ? listed.toRealPath() : listed;
      if (real.startsWith(expected)
          && mountPointsIn(mounted).stream()
              .noneMatch(it -> real.startsWith(it) && it.startsWith(expected))) {
        throw new IOException(
            "nothing is mounted at %s: mount it, or remove it from %s"
                .formatted(listed, configured));
      }
    }
  }

  /** Omits the root, which a chroot does not list, and names that the locale may not encode. */
  private static List<Path> mountPointsIn(Path table) throws IOException {
    return Files.readAllLines(table, ISO_8859_1).stream()
        .map(line -> line.strip().split("\\s+", 3))
        .filter(
            fields ->
                fields.length == 3
                    && !fields[0].startsWith("#")
                    && fields[1].matches("/\\p{Graph}+"))
        .map(fields -> Path.of(fields[1].replace("\\040", " ")))
        .toList();
  }
}
