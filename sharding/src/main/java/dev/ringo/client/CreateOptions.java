package dev.ringo.client;

import dev.ringo.replication.ChunkInfo;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * The options of a new domain. Values out of range cause an {@link IllegalArgumentException}.
 *
 * @param replicas total number of replicas, 1 to {@link #MAX_REPLICAS}; by default {@code
 *     ringo.domain.replicas}
 * @param keycache accepted for compatibility with the original Ringo; has no effect
 * @param timeout request timeout, including retries
 */
public record CreateOptions(
    OptionalInt replicas, boolean keycache, boolean noindex, Duration timeout) {

  public static final int MAX_REPLICAS = ChunkInfo.MAX_REPLICAS;

  public CreateOptions {
    if (replicas.isPresent() && (replicas.getAsInt() < 1 || replicas.getAsInt() > MAX_REPLICAS)) {
      throw new IllegalArgumentException(
          "replicas is a whole number from 1 to " + MAX_REPLICAS + ", not " + replicas.getAsInt());
    }
  }

  public static CreateOptions within(Duration timeout) {
    return new CreateOptions(OptionalInt.empty(), false, false, timeout);
  }

  public CreateOptions withReplicas(int newReplicas) {
    return new CreateOptions(OptionalInt.of(newReplicas), keycache, noindex, timeout);
  }
}
