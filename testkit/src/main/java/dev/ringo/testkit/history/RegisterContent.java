package dev.ringo.testkit.history;

import java.util.Optional;

/**
 * The content of a register, as far as the answers show it.
 *
 * @param version of the last change; if it is not exact, the real one may be higher
 */
public record RegisterContent(Optional<String> value, long version, boolean isExact) {

  /** The content of a register before the first write. */
  static final RegisterContent EMPTY = new RegisterContent(Optional.empty(), 0, true);

  /**
   * Returns the content with a version that is now certain, where 0 means no value. Empty if the
   * content cannot have this version.
   */
  Optional<RegisterContent> at(long certain) {
    if (certain == 0 || value.isEmpty()) {
      return Optional.of(this).filter(content -> certain == 0 && value.isEmpty());
    }
    return certain == version || (!isExact && certain > version)
        ? Optional.of(new RegisterContent(value, certain, true))
        : Optional.empty();
  }

  /** Returns the content after a change with a certain version, or empty if that is impossible. */
  Optional<RegisterContent> changed(Optional<String> after, long certain) {
    return certain <= version
        ? Optional.empty()
        : Optional.of(new RegisterContent(after, certain, true));
  }

  /** Returns the content after a change whose version is unknown. */
  Optional<RegisterContent> changed(Optional<String> after) {
    return Optional.of(new RegisterContent(after, version + 1, false));
  }

  /** Whether this content allows all versions that another content allows. */
  boolean covers(RegisterContent other) {
    return isExact ? equals(other) : value.equals(other.value) && version <= other.version;
  }

  /** Returns a text such as {@code "b" with version 7}. */
  @Override
  public String toString() {
    return value.map(ReportText::quoted).orElse("nothing")
        + (isExact ? " with version " + version : " with an unknown version");
  }
}
