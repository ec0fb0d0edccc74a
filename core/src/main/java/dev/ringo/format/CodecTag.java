package dev.ringo.format;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The byte that identifies an enum constant, or a subtype of a sealed interface, on disk and on the
 * wire. Never change a tag, and never reuse the tag of a removed variant.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.TYPE})
public @interface CodecTag {

  /** Returns the tag: 0 to 255, unique within the enum or sealed interface. */
  int value();
}
