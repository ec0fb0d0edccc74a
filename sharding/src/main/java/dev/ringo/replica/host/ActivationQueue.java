package dev.ringo.replica.host;

import dev.ringo.replica.Replica;
import dev.ringo.ring.ChunkId;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The replicas that wait for an actor, and the messages that wait with them. Those that a request
 * needs go before those that are only recovered because the node has started. Not thread-safe.
 */
final class ActivationQueue {

  /** The maximum number of replicas that replay their events at the same time. */
  static final int PARALLELISM = 32;

  /** The lower limit for recoveries that no request waits for. */
  static final int BACKGROUND_PARALLELISM = 8;

  /** The number of buffered messages of one replica above which retried requests are dropped. */
  static final int MAX_MESSAGES = 64;

  private final Set<ChunkId> requested = new LinkedHashSet<>();
  private final Set<ChunkId> background = new LinkedHashSet<>();
  private final Map<ChunkId, Set<Replica.Command>> messages = new HashMap<>();

  void addInBackground(ChunkId chunk) {
    background.add(chunk);
  }

  void request(ChunkId chunk) {
    background.remove(chunk);
    requested.add(chunk);
  }

  /** Removes the next replica that may start while the given number of others are replaying. */
  Optional<ChunkId> poll(int replaying) {
    Set<ChunkId> queue = requested.isEmpty() ? background : requested;
    int limit = requested.isEmpty() ? BACKGROUND_PARALLELISM : PARALLELISM;
    if (queue.isEmpty() || replaying >= limit) {
      return Optional.empty();
    }
    ChunkId next = queue.iterator().next();
    queue.remove(next);
    return Optional.of(next);
  }

  /** Buffers a message, unless an equal one is waiting. */
  void buffer(ChunkId chunk, Replica.Command message) {
    Set<Replica.Command> waiting = messages.computeIfAbsent(chunk, none -> new LinkedHashSet<>());
    // An erasure is reported only once, and its sender then waits for the replica.
    if (waiting.size() < MAX_MESSAGES
        || message instanceof Replica.Erased
        || message instanceof Replica.Reindex) {
      waiting.add(message);
    }
  }

  boolean hasMessages(ChunkId chunk) {
    return messages.containsKey(chunk);
  }

  /** Removes a replica's messages and returns them in order. */
  Collection<Replica.Command> takeMessages(ChunkId chunk) {
    return Objects.requireNonNullElse(messages.remove(chunk), Set.of());
  }
}
