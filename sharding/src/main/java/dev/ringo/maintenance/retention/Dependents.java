package dev.ringo.maintenance.retention;

import dev.ringo.replica.store.PublishedReplica;
import java.util.function.LongPredicate;

/** Whatever refers to the entries of one chunk from outside it, and has to expire first. */
public interface Dependents {
  /** Finds the dependents of a closed replica of a bucket. */
  interface Search {
    Dependents in(PublishedReplica replica);
  }

  /**
   * Removes those that are due, and returns whether none is left. May block for some seconds.
   *
   * @param isDue whether the policy lets an entry of an epoch second expire
   */
  boolean remove(LongPredicate isDue);
}
