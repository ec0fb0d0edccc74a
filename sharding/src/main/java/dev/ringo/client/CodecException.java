package dev.ringo.client;

/** The failure of a {@link Codec} to encode a value or to decode bytes. */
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
