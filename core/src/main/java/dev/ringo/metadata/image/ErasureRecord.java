package dev.ringo.metadata.image;

import dev.ringo.format.CodecTag;
import dev.ringo.format.file.Erasure;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Adds to the {@link ErasuresImage}. No record removes an erasure, and each may be repeated. */
public sealed interface ErasureRecord extends MetadataRecord {

  /** This many fit into a record, even with the longest domain name. */
  int MAX_ERASURES = 50;

  List<Erasure> erasures();

  /**
   * Erases values of a key, and what their multipart uploads have left, unless the domain's policy
   * forbids it.
   *
   * @param domain the internal name
   * @param keyHash see {@link Erasure#hash}
   * @param isBucket whether the sender has removed the versions first, which checks their object
   *     locks
   * @param now the time that a majority of the clocks has reached; empty if it is not known
   */
  @CodecTag(64)
  record Erase(
      DomainName domain,
      String keyHash,
      boolean isBucket,
      Optional<Instant> now,
      List<Erasure> erasures)
      implements ErasureRecord {
    @Override
    public Optional<MetadataImage> applyTo(MetadataImage image, long offset) {
      return isAllowedBy(image) ? new Reinstate(erasures).applyTo(image, offset) : Optional.empty();
    }

    private boolean isAllowedBy(MetadataImage image) {
      return !image.cluster().isRecoveryUnconfirmed()
          && image.domains().find(domain).filter(this::isAllowedIn).isPresent();
    }

    private boolean isAllowedIn(DomainImage found) {
      RetentionPolicy policy = found.policy();
      long creation = found.first().creation();
      return isBucket == (policy.marksBucket() || policy.hasObjectLock())
          && !now.orElse(Instant.EPOCH).isBefore(policy.lockEnd())
          && policy.holds().stream().noneMatch(key -> Erasure.hash(creation, key).equals(keyHash));
    }
  }

  /**
   * Adds the erasures of a source to its standby, whose compliance locks the sender has checked.
   */
  @CodecTag(66)
  record Mirror(DomainName domain, List<Erasure> erasures) implements ErasureRecord {
    @Override
    public Optional<MetadataImage> applyTo(MetadataImage image, long offset) {
      return image.domains().policy(domain).isStandby() && !image.cluster().isRecoveryUnconfirmed()
          ? new Reinstate(erasures).applyTo(image, offset)
          : Optional.empty();
    }
  }

  /** Adds erasures that a node has applied and the log has lost, regardless of later locks. */
  @CodecTag(65)
  record Reinstate(List<Erasure> erasures) implements ErasureRecord {
    @Override
    public Optional<MetadataImage> applyTo(MetadataImage image, long offset) {
      return Optional.of(image.with(image.erasures().withAll(erasures)));
    }
  }
}
