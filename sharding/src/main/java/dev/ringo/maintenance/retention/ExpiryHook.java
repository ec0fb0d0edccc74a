package dev.ringo.maintenance.retention;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.replica.store.PublishedReplica;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;

/** Lets the layer of buckets, which is built on this one, prepare the expiry of their chunks. */
public final class ExpiryHook implements Extension {

  /** Whatever refers to the entries of one chunk from outside it. */
  public interface Dependents {
    /**
     * Removes those that are due, and returns whether none is left. May block for some seconds.
     *
     * @param isDue whether the policy lets an entry of an epoch second expire
     */
    boolean remove(LongPredicate isDue);
  }

  private static final OnePerSystem<ExpiryHook> ID = new OnePerSystem<>(system -> new ExpiryHook());

  private volatile Optional<Function<PublishedReplica, Dependents>> search = Optional.empty();

  private ExpiryHook() {}

  public static ExpiryHook get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Sets the search in a closed replica. Until then, no chunk of a bucket can expire. */
  public void install(Function<PublishedReplica, Dependents> newSearch) {
    search = Optional.of(newSearch);
  }

  Dependents dependentsOf(PublishedReplica replica) {
    return search.orElseThrow().apply(replica);
  }
}
