package dev.ringo.ring;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The name of a domain: 1 to 1,024 bytes of any value, held as the Latin-1 string of these bytes.
 *
 * <p>A domain that is created again after its deletion gets a {@link #successor} as its internal
 * name. So its chunks have other ids, and a node that was offline cannot bring back deleted
 * entries.
 */
public record DomainName(String latin1) {

  public static final int MAX_BYTES = 1024;

  /** The separator between the user-visible name and the number of earlier deletions. */
  private static final String SEPARATOR = "\0#";

  private static final Pattern DELETIONS = Pattern.compile("[1-9]\\d{0,8}");

  public DomainName {
    if (latin1.isEmpty() || baseNameLength(latin1) > MAX_BYTES) {
      throw new IllegalArgumentException(
          "a domain name has 1 to " + MAX_BYTES + " bytes, not " + latin1.length());
    }
  }

  public static DomainName of(byte[] bytes) {
    return new DomainName(new String(bytes, StandardCharsets.ISO_8859_1));
  }

  /** Returns the name that is the UTF-8 encoding of a string. */
  public static DomainName of(String text) {
    return of(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the internal name of the next domain with this name, after this one was deleted. */
  public DomainName successor() {
    return after(deletions() + 1);
  }

  /** Returns the internal name of the domain with this name after a number of deletions. */
  public DomainName after(int deletions) {
    return deletions == 0 ? baseName() : new DomainName(baseName().latin1 + SEPARATOR + deletions);
  }

  /** Returns how many domains with the same user-visible name were deleted before this one. */
  public int deletions() {
    int end = baseNameLength(latin1);
    return end == latin1.length()
        ? 0
        : Integer.parseInt(latin1.substring(end + SEPARATOR.length()));
  }

  /** Returns the user-visible name, without the deletion count. */
  public DomainName baseName() {
    int end = baseNameLength(latin1);
    return end == latin1.length() ? this : new DomainName(latin1.substring(0, end));
  }

  /** Returns the greatest possible name before this one, after which a listing starts with it. */
  public Optional<DomainName> previousInOrder() {
    String name = baseName().latin1();
    char last = name.charAt(name.length() - 1);
    String head = name.substring(0, name.length() - 1);
    String padding = String.valueOf((char) 0xff).repeat(MAX_BYTES - name.length());
    return Optional.of(last == 0 ? head : head + (char) (last - 1) + padding)
        .filter(before -> !before.isEmpty())
        .map(DomainName::new);
  }

  private static int baseNameLength(String latin1) {
    int end = latin1.indexOf(0) < 0 ? -1 : latin1.lastIndexOf(SEPARATOR);
    return end > 0 && DELETIONS.matcher(latin1.substring(end + SEPARATOR.length())).matches()
        ? end
        : latin1.length();
  }

  public byte[] bytes() {
    return latin1.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Returns the user-visible name, decoded as UTF-8. */
  @Override
  public String toString() {
    return new String(baseName().bytes(), StandardCharsets.UTF_8);
  }
}
