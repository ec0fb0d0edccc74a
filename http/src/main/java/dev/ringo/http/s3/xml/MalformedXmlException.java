package dev.ringo.http.s3.xml;

/** A request body is not well-formed XML, or does not match the operation's schema. */
public final class MalformedXmlException extends RuntimeException {

  private static final long serialVersionUID = 1;

  /** Creates the exception with a message for the client. */
  public MalformedXmlException(String message) {
    super(message, null, false, false);
  }
}
