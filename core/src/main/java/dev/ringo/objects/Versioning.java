package dev.ringo.objects;

/** The versioning state of a bucket. */
public enum Versioning {
  /** Never configured. A put replaces the null version, and a deletion leaves no marker. */
  OFF,
  /** Puts and delete markers replace the null version, and other versions stay. */
  SUSPENDED,
  /** Puts and delete markers add a version. A domain of the native API starts in this state. */
  ENABLED
}
