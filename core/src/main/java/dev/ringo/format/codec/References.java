package dev.ringo.format.codec;

/** The conversion of references to actors, which only messages have, to text and back. */
public interface References {

  /** Returns the actor's path in UTF-8. The caller must not change the bytes. */
  byte[] pathOf(Object reference);

  Object referenceOf(String path);
}
