package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import dev.ringo.ring.ChunkId;
import dev.ringo.replica.ValueHost.Pull;
import dev.ringo.replica.ValueHost.Pulled;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The queue of values that a node pulls. Of the pulls under way, some are reserved for puts, and
 * one for copies that catch up. For one thread.
 */
final class PullQueue {

  private static final int KEPT_FOR_PUTS = 2;
  private static final int KEPT_FOR_OTHERS = 1;
  private static final int MOST_WAITING = 1_000;
  private static final int MOST_ASKERS = 100;

  record Key(ChunkId chunk, String name) {}

  /** A value that is asked for, with the actors that asked. */
  static final class Wanted {
    final Pull pull;
    final Set<ActorRef<Pulled>> askers = new LinkedHashSet<>();
    private boolean isForPut;

    /** The pull under way; null before its turn. */
    ValuePull running;

    private Wanted(Pull pull) {
      this.pull = pull;
    }
  }

  private final int atOnce;
  private final Map<Key, Wanted> wanted = new HashMap<>();
  private final Deque<Wanted> waiting = new ArrayDeque<>();
  private int underWay;
  private int underWayForPuts;

  PullQueue(int atOnce) {
    this.atOnce = atOnce;
  }

  Optional<Wanted> find(ChunkId chunk, String name) {
    return Optional.ofNullable(wanted.get(new Key(chunk, name)));
  }

  /** Adds a pull, or another asker of the same value; false if there are too many. */
  boolean add(Pull pull) {
    Key key = new Key(pull.chunk(), pull.value().name());
    Wanted value = wanted.get(key);
    if (value == null) {
      if (waiting.size() >= MOST_WAITING) {
        return false;
      }
      value = new Wanted(pull);
      wanted.put(key, value);
      waiting.addLast(value);
    }
    value.isForPut |= pull.forPut() && value.running == null;
    return value.askers.contains(pull.replyTo())
        || (value.askers.size() < MOST_ASKERS && value.askers.add(pull.replyTo()));
  }

  /** Takes the next value that may be pulled now; empty if there is none. */
  Optional<Wanted> next() {
    for (Iterator<Wanted> all = waiting.iterator(); underWay < atOnce && all.hasNext(); ) {
      Wanted next = all.next();
      if (hasTurn(next.isForPut) && !isUnderWayForAnother(next.pull)) {
        all.remove();
        underWay++;
        underWayForPuts += next.isForPut ? 1 : 0;
        return Optional.of(next);
      }
    }
    return Optional.empty();
  }

  private boolean hasTurn(boolean forPut) {
    int kept = forPut ? KEPT_FOR_OTHERS : KEPT_FOR_PUTS;
    int same = forPut ? underWayForPuts : underWay - underWayForPuts;
    return same < Math.max(1, atOnce - kept);
  }

  /** Whether the value is being pulled for another chunk, from which it can be linked later. */
  private boolean isUnderWayForAnother(Pull pull) {
    return pull.alsoIn().stream()
        .flatMap(other -> find(other, pull.value().name()).stream())
        .anyMatch(other -> other.running != null);
  }

  /** Removes a value whose pull has ended; empty if it was not under way. */
  Optional<Wanted> ended(ChunkId chunk, String name) {
    Optional<Wanted> done = find(chunk, name).filter(value -> value.running != null);
    if (done.isPresent()) {
      wanted.remove(new Key(chunk, name));
      underWay--;
      underWayForPuts -= done.get().isForPut ? 1 : 0;
    }
    return done;
  }
}
