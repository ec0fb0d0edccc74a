package dev.ringo.client;

import akka.NotUsed;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Source;
import java.util.function.BiFunction;

/**
 * A reader of all entries of a domain that continues at its last place after a restart. A table
 * stores the place under the subscription's name: as text such as {@code 0:17}, followed by a blank
 * and the creation of the domain, and by a line feed and the state of {@link #exactlyOnce}. A
 * domain that was deleted and created again is read from its start.
 *
 * <p>Its streams have no end. They fail with a {@link ReadException} if the domain or the table
 * does not answer, and if another stream of the same name saved a place meanwhile. Start them again
 * then, for example with {@link akka.stream.javadsl.RestartSource}.
 */
public interface Subscription<K, V> {

  /**
   * Sends every entry through a flow at least once, and then saves the place after it. After a
   * failure, up to some thousand entries are repeated.
   *
   * @param work fails the stream if it fails, or if it emits a failed result such as {@link
   *     PutResult.NotStored}. Must keep the order, and emit at most one result for each entry: the
   *     place after an entry may be saved as soon as its first result is there
   * @return the places that were saved
   */
  <T, M> Source<ScanCursor, NotUsed> atLeastOnce(
      FlowWithContext<DomainEntry<K, V>, ScanCursor, T, ScanCursor, M> work);

  /**
   * Adds every entry to a state exactly once, such as a count: the state and the place are stored
   * as one value, under a condition. So no restart and no second stream counts an entry twice.
   *
   * @param initial state before the first entry
   * @param add returns the state with one more entry; must have no other effects, because it runs
   *     again after a failure
   * @return the stored states, one for up to a thousand entries
   */
  <S> Source<S, NotUsed> exactlyOnce(
      Codec<S> codec, S initial, BiFunction<S, DomainEntry<K, V>, S> add);
}
