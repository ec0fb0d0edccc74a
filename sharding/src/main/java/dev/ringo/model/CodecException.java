package dev.ringo.model;

/** Thrown when a {@link Codec} cannot encode a value or decode bytes. */
public final class CodecException extends RuntimeException {

  private static final long serialVersionUID = 1;

  /**
   * @param message names the value that cannot be encoded or decoded
   */
  public CodecException(String message) {
    super(message);
  }

  public CodecException(String message, Throwable cause) {
    super(message, cause);
  }
}
