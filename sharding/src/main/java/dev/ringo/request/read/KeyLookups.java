package dev.ringo.request.read;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import dev.ringo.client.internal.ClusterClient;
import dev.ringo.lookup.ChunkRange;
import dev.ringo.model.ReadException;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Access to a member's index lookups for other parts of Ringo. Thread-safe. */
public final class KeyLookups {

  /**
   * The work of a member's reads since its start.
   *
   * @param remoteLookups queries sent to the indexes of other nodes
   * @param overdueLookups queries whose reply was so late that other nodes were tried
   * @param chunkReads reads of one chunk, open or sealed
   */
  public record Stats(long remoteLookups, long overdueLookups, long chunkReads) {}

  private KeyLookups() {}

  /**
   * Returns the live sealed chunks that may have a key, in ascending order: those in which an index
   * has it, and those that no responding index covers. Fails with a {@link ReadException} at the
   * timeout.
   *
   * @param end the number of the open chunk, which is not searched
   */
  public static CompletionStage<List<Long>> chunksWith(
      ActorSystem<?> system, DomainName internalName, byte[] key, long end, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    return end == 0
        ? completedFuture(List.of())
        : ClusterClient.get(system)
            .sealedReads()
            .chunksWith(internalName, key, ChunkRange.sealed(0, end - 1), deadline);
  }

  public static Stats stats(ActorSystem<?> system) {
    SealedReads sealed = ClusterClient.get(system).sealedReads();
    return new Stats(sealed.nodes().sent(), sealed.nodes().overdue(), sealed.reads().count());
  }
}
