package dev.ringo.maintenance.erasure;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.file.Erasure;
import dev.ringo.replica.index.SealedKeyIndex;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of one domain's unfinished erasures. An erasure has only a hash, so its key comes from a
 * hint, or else from hashing the keys in the node's index. Not thread-safe.
 */
final class KeysToErase {

  private static final Logger LOG = LoggerFactory.getLogger(KeysToErase.class);

  /** Number of failed views after which the index rules out no chunk. */
  private static final int MAX_VIEWS = 1000;

  private final Set<Long> creations;
  private final Runnable onProgress;
  private final Set<byte[]> known = new TreeSet<>(Arrays::compareUnsigned);
  private final Set<String> unknownHashes = new HashSet<>();
  private byte[] lastHashed = {};

  /**
   * @param creations the creation ids of the domain on this node, which salt the hashes
   * @param onProgress called for each key that is hashed
   */
  KeysToErase(
      Collection<Erasure> erasures, Set<Long> creations, KeyHints hints, Runnable onProgress) {
    this.onProgress = onProgress;
    this.creations = creations;
    for (Erasure erasure : erasures) {
      hints.keyOf(erasure).ifPresentOrElse(known::add, () -> unknownHashes.add(erasure.keyHash()));
    }
  }

  /**
   * Returns the chunks whose replicas certainly contain none of the keys. A view fails if the index
   * is damaged or loses a chunk. The search then resumes in a new view, and its result holds for
   * the chunks that all views covered. Call it once.
   */
  BitSet chunksWithoutKeys(Supplier<SealedKeyIndex.View> views) {
    Optional<BitSet> coveredBefore = Optional.empty();
    for (int attempt = 0; attempt < MAX_VIEWS; attempt++) {
      try (SealedKeyIndex.View view = views.get()) {
        BitSet chunks = (BitSet) view.chunks().clone();
        chunks.andNot(view.chunksWithUnindexedEntries());
        coveredBefore.ifPresent(chunks::and);
        coveredBefore = Optional.of(chunks);
        hashKeysOf(view);
        for (byte[] key : known) {
          view.find(key, 0, 0).forEachRemaining(hit -> chunks.clear(Math.toIntExact(hit.chunk())));
        }
        return chunks;
      } catch (DamagedEntryException e) {
        LOG.debug("Resuming a search of the key index: {}", e.toString());
      }
    }
    return new BitSet();
  }

  private void hashKeysOf(SealedKeyIndex.View view) {
    Iterator<byte[]> keys = view.keys(lastHashed, chunk -> true);
    while (hasUnknown() && keys.hasNext()) {
      lastHashed = keys.next();
      offer(lastHashed);
    }
  }

  /** Keeps a key if it has one of the hashes whose keys are not known yet. */
  void offer(byte[] key) {
    if (matchesUnknown(key)) {
      known.add(key);
      creations.forEach(creation -> unknownHashes.remove(Erasure.hash(creation, key)));
    }
  }

  /** Whether keys are hashed with a creation id. A replica published later may have another. */
  boolean hasCreation(long creation) {
    return creations.contains(creation);
  }

  boolean hasUnknown() {
    return !unknownHashes.isEmpty();
  }

  boolean matchesUnknown(byte[] key) {
    onProgress.run();
    return creations.stream().anyMatch(salt -> unknownHashes.contains(Erasure.hash(salt, key)));
  }

  List<byte[]> known() {
    return List.copyOf(known);
  }
}
