package dev.ringo.objects;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * What the compliance locks of a standby forbid its source, which may be hostile. Governance locks
 * and legal holds forbid nothing here, as the source's administrator can lift them. Pure.
 *
 * @param domainLock the end of the whole domain's compliance lock
 */
public record ComplianceRule(Instant domainLock) {
  /** Returns the time before which a live version must stay; 1970 if nothing protects it. */
  public Instant protectionOf(ObjectVersion version) {
    return version.isDeleteMarker()
        ? Instant.EPOCH
        : Collections.max(List.of(domainLock, ObjectLock.of(version).complianceEnd()));
  }

  /** Returns the time before which an entry must not follow a live version of its key. */
  public Instant forbidsUntil(Attributes entry, ObjectVersion version) {
    return harms(entry, version) ? protectionOf(version) : Instant.EPOCH;
  }

  /** Follows {@link ObjectHistory#add}. */
  private static boolean harms(Attributes entry, ObjectVersion version) {
    boolean isTarget = entry.target().equals(Optional.of(version.entry().origin()));
    boolean canBeSuperseded = ObjectLock.revisionOf(version.attributes()) == 0;
    boolean isReplaced = canBeSuperseded && version.id().isNull() && entry.isNullVersion();
    return switch (entry.kind()) {
      case VALUE, MANIFEST, MARKER -> isReplaced;
      case REMOVAL -> isTarget || isReplaced;
      case DELETION ->
          canBeSuperseded && (version.id().isNull() || version.entry().attributes().isNative());
      case UPDATE -> isTarget && !entry.updatesOnlyTags() && !keepsLock(entry, version);
      case PART, UPLOAD, ABORT -> false;
    };
  }

  private static boolean keepsLock(Attributes update, ObjectVersion version) {
    Instant after = ObjectLock.of(version.updatedBy(update)).complianceEnd();
    return ObjectLock.isPlainChange(update)
        && !after.isBefore(ObjectLock.of(version).complianceEnd());
  }
}
