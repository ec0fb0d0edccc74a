package dev.ringo.objects;

import dev.ringo.format.EntryId;
import java.util.Optional;
import java.util.regex.Pattern;

/** The id of a version: that of the entry as which it was first stored, or {@link #NULL}. */
public record VersionId(EntryId entry) {

  /** The version that is written while versioning is not enabled. A key has at most one. */
  public static final VersionId NULL = new VersionId(new EntryId(0));

  private static final Pattern HEX = Pattern.compile("[1-9A-F][0-9A-F]{0,15}");

  /** Parses the result of {@link #toString}; empty for any other text. */
  public static Optional<VersionId> parse(String text) {
    return HEX.matcher(text).matches()
        ? Optional.of(new VersionId(new EntryId(Long.parseUnsignedLong(text, 16))))
        : Optional.of(NULL).filter(any -> text.equals("null"));
  }

  public boolean isNull() {
    return equals(NULL);
  }

  @Override
  public String toString() {
    return isNull() ? "null" : entry.toString();
  }
}
