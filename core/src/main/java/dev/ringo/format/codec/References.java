package dev.ringo.format.codec;

/** Converts actor references, which occur only in messages, to and from text. */
public interface References {

  /** Returns the actor's path in UTF-8. The caller must not change the bytes. */
  byte[] pathOf(Object reference);

  Object referenceOf(String path);
}
