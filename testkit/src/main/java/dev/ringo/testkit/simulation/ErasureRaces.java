package dev.ringo.testkit.simulation;

import dev.ringo.format.file.Erasure;
import dev.ringo.metadata.image.DomainRecord;
import dev.ringo.metadata.image.ErasureRecord;
import dev.ringo.metadata.image.ErasuresImage;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.Optional;

/**
 * Races the erasures of a few keys against legal holds on them, which are never released. Releases
 * of another key force snapshots.
 */
final class ErasureRaces {
  private static final int KEYS = 4;
  private static final DomainName DOMAIN = DomainName.of("erased");
  private static final ChunkInfo CHUNK = new ChunkInfo(DOMAIN, 0, 2, false, false, 1, 0);

  private int step;

  /** Returns the next record to propose. Each erasure reaches further than those before it. */
  MetadataRecord next(MetadataImage image) {
    if (image.domains().find(DOMAIN).isEmpty()) {
      return new DomainRecord.AddChunk(CHUNK);
    }
    byte[] key = {(byte) (step / 3 % KEYS)};
    if (step++ % 3 == 1) {
      return new DomainRecord.ChangePolicy(DOMAIN, List.of(PolicyChange.hold(key, true)), 0);
    } else if (step % 6 == 3) {
      return new DomainRecord.ChangePolicy(
          DOMAIN, List.of(PolicyChange.hold(new byte[] {KEYS}, false)), 0);
    }
    String hash = hashOf(key);
    return new ErasureRecord.Erase(
        DOMAIN, hash, false, Optional.empty(), List.of(new Erasure(DOMAIN, hash, step, 0)));
  }

  private static String hashOf(byte[] key) {
    return Erasure.hash(CHUNK.creation(), key);
  }

  /** Checks two successive images of one incarnation. */
  static void check(MetadataImage before, MetadataImage now, MetadataNode node) {
    ErasuresImage earlier = before.erasures();
    ErasuresImage later = now.erasures();
    if (!earlier.equals(later)) {
      Violation.unless(earlier.all().allMatch(later::covers), "what was erased stays erased", node);
      Violation.unless(
          before.domains().policy(DOMAIN).holds().stream()
              .map(ErasureRaces::hashOf)
              .allMatch(id -> earlier.find(DOMAIN, id).equals(later.find(DOMAIN, id))),
          "a held key is not erased",
          node);
    }
  }
}
