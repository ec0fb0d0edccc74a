package dev.ringo.format.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The format version of a node's directory, which is the field {@code format} of one file. */
public final class DirectoryFormat {

  /** The file that marks a node's directory. */
  public static final String FILE = "node";

  /** The only version that is read and written. */
  public static final int VERSION = 6;

  /** Nothing else can be assumed about a file of another format, not even its checksum. */
  private static final Pattern FIELD = Pattern.compile("\"format\"\\s*:\\s*(\\d+)");

  private DirectoryFormat() {}

  /** Fails if a node's directory states another version. Writes nothing. */
  public static void check(Path directory) throws IOException {
    Matcher found =
        FIELD.matcher(Files.readString(directory.resolve(FILE), StandardCharsets.ISO_8859_1));
    if (found.find() && !found.group(1).equals(Integer.toString(VERSION))) {
      throw new IOException(
          ("%s has format %s, and this version of Ringo supports only format %s: use the version"
                  + " that wrote it, or another directory")
              .formatted(directory, found.group(1), VERSION));
    }
  }
}
