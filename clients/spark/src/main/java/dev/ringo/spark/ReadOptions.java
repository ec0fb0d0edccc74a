package dev.ringo.spark;

import java.io.Serializable;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The options of a read.
 *
 * @param paths directories, separated by commas
 * @param ignoresMissing whether to skip entries that are intact in no replica
 */
record ReadOptions(String domain, String paths, boolean ignoresMissing) implements Serializable {

  private static final String FILE = "file:";

  static ReadOptions of(CaseInsensitiveStringMap options) {
    if (options.containsKey("paths")) {
      throw new IllegalArgumentException(
          "load takes one path: several directories are separated by commas, load(\"a,b\")");
    }
    return new ReadOptions(
        required(options, "domain", "events"),
        required(options, "path", "/var/lib/ringo"),
        options.getBoolean("ignoreMissing", false));
  }

  static String required(CaseInsensitiveStringMap options, String name, String example) {
    String value = options.get(name);
    if (value == null || value.isBlank()) {
      throw new IllegalArgumentException(
          "the option %s is missing, for example .option(\"%1$s\", \"%s\")"
              .formatted(name, example));
    }
    return value;
  }

  Path[] directories() {
    return Stream.of(paths.split(",", -1))
        .map(path -> Path.of(path.startsWith(FILE) ? path.substring(FILE.length()) : path))
        .map(Path::toAbsolutePath)
        .toArray(Path[]::new);
  }
}
