package dev.ringo.journal;

import dev.ringo.format.Frame;
import java.util.Set;

/** Selects the entries of a data file that are to be erased. */
@FunctionalInterface
public interface ErasureFilter {

  /** Whether to erase the user entry that this frame ends. Its key is intact. */
  boolean isErased(Frame entry);

  /**
   * Called for damage that may contain a part of an entry to erase. That part stays in the files.
   */
  default void onUnerasableDamage() {}

  /** Returns the offsets of further entries to erase, in the data file with an id. */
  default Set<Long> offsetsIn(long fileId) {
    return Set.of();
  }
}
