package dev.ringo.ring;

import java.nio.charset.StandardCharsets;

/**
 * The name of a domain: 1 to 1,024 bytes of any value, held as the Latin-1 string of these bytes.
 *
 * <p>A domain that is created again after its deletion gets a {@link #successor} as its internal
 * name. So its chunks have other ids, and a node that was away cannot bring back deleted entries.
 */
public record DomainName(String latin1) {

  public static final int MAX_BYTES = 1024;

  /** The separator between a given name and the number of earlier deletions. */
  private static final String SEPARATOR = "\0#";

  public DomainName {
    if (latin1.isEmpty() || endOfGiven(latin1) > MAX_BYTES) {
      throw new IllegalArgumentException(
          "a domain name has 1 to " + MAX_BYTES + " bytes, not " + latin1.length());
    }
  }

  public static DomainName of(byte[] bytes) {
    return new DomainName(new String(bytes, StandardCharsets.ISO_8859_1));
  }

  /** Returns the name whose bytes are a text in UTF-8. */
  public static DomainName of(String text) {
    return of(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the internal name of the next domain with this name, after this one was deleted. */
  public DomainName successor() {
    return after(deletions() + 1);
  }

  /** Returns the internal name of the domain with this name after a number of deletions. */
  public DomainName after(int deletions) {
    return deletions == 0 ? given() : new DomainName(given().latin1 + SEPARATOR + deletions);
  }

  /** Returns how many domains of the given name were deleted before this one. */
  public int deletions() {
    int end = endOfGiven(latin1);
    return end == latin1.length()
        ? 0
        : Integer.parseInt(latin1.substring(end + SEPARATOR.length()));
  }

  /** Returns the name that users gave. */
  public DomainName given() {
    int end = endOfGiven(latin1);
    return end == latin1.length() ? this : new DomainName(latin1.substring(0, end));
  }

  private static int endOfGiven(String latin1) {
    int end = latin1.indexOf(0) < 0 ? -1 : latin1.lastIndexOf(SEPARATOR);
    return end > 0 && latin1.substring(end + SEPARATOR.length()).matches("[1-9]\\d{0,8}")
        ? end
        : latin1.length();
  }

  public byte[] bytes() {
    return latin1.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Returns the given name read as UTF-8, for display. */
  @Override
  public String toString() {
    return new String(given().bytes(), StandardCharsets.UTF_8);
  }
}
