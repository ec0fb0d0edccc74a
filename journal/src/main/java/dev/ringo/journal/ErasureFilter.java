package dev.ringo.journal;

import dev.ringo.format.Frame;

/** Selects the entries of a data file that are to be erased. */
@FunctionalInterface
public interface ErasureFilter {

  /** Whether to erase the user entry that this frame ends. Its key is intact. */
  boolean isErased(Frame entry);

  /** Called for damage that may contain a part of an entry to erase. It is left as it is. */
  default void onUnerasableDamage() {}
}
