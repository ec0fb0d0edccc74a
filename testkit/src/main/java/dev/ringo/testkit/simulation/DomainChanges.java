package dev.ringo.testkit.simulation;

import dev.ringo.metadata.image.ChunkRecord;
import dev.ringo.metadata.image.DomainImage;
import dev.ringo.metadata.image.DomainRecord;
import dev.ringo.metadata.image.DomainRecord.AddChunk;
import dev.ringo.metadata.image.DomainRecord.ChangePolicy;
import dev.ringo.metadata.image.DomainRecord.CreateDomain;
import dev.ringo.metadata.image.DomainRecord.DeleteDomain;
import dev.ringo.metadata.image.DomainsImage;
import dev.ringo.metadata.log.MetadataReplica;
import dev.ringo.metadata.log.ProposalOutcome;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.ReplicaId;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Creates, extends, locks and deletes one name in a {@link MetadataWorld}, from stale images. */
final class DomainChanges {
  private static final DomainName NAME = DomainName.of("contested");

  private DomainChanges() {}

  static CompletionStage<ProposalOutcome> propose(MetadataReplica replica, long random) {
    return replica.propose(
        recordFor(replica.current().image().domains(), random), Duration.ofSeconds(8));
  }

  /** Adds or changes the states of some chunks of another domain, and returns the last outcome. */
  static CompletionStage<ProposalOutcome> placeChunks(
      MetadataReplica replica, int from, int count) {
    ChunkInfo first = new ChunkInfo(DomainName.of("large"), 0, 2, false, false, 1);
    Duration timeout = Duration.ofMinutes(10);
    Epoch epoch = new Epoch(replica.current().position().offset(), from);
    List<ReplicaId> replicas =
        replica.current().cluster().stores().stream()
            .map(it -> new ReplicaId(it.store().node(), it.store().store(), from))
            .toList();
    CompletionStage<ProposalOutcome> last =
        replica.propose(new CreateDomain(first, List.of()), timeout);
    for (int number = from; number < from + count; number++) {
      last =
          replica.propose(new ChunkRecord.PlaceChunk(first.at(number), epoch, replicas), timeout);
    }
    return last;
  }

  private static DomainRecord recordFor(DomainsImage seen, long random) {
    DomainName name = seen.current(NAME);
    if (seen.holderOf(NAME).isEmpty()) {
      return new CreateDomain(new ChunkInfo(name, 0, 2, false, false, random), List.of());
    }
    DomainImage domain = seen.holderOf(NAME).orElseThrow();
    return switch (domain.isCreated() ? Math.floorMod(random, 4) : 0) {
      case 0 -> new AddChunk(domain.first().at(domain.chunks()));
      case 1 ->
          new ChangePolicy(
              name,
              List.of(PolicyChange.complianceLock(Instant.ofEpochSecond(1 + (random >>> 56)))),
              domain.policyOffset());
      default -> new DeleteDomain(name, false, Optional.empty(), Optional.of(Instant.EPOCH));
    };
  }

  /** Whether no deletion was undone, no chunk forgotten, and no lock shortened or ignored. */
  static boolean succeeds(DomainsImage now, DomainsImage before) {
    return now.current(NAME).deletions() >= before.current(NAME).deletions()
        && before.find(before.current(NAME)).stream().allMatch(old -> isKeptOrUnlocked(old, now));
  }

  private static boolean isKeptOrUnlocked(DomainImage old, DomainsImage now) {
    Instant lockEnd = old.policy().lockEnd();
    return now.find(old.name())
        .map(
            kept ->
                kept.first().equals(old.first())
                    && kept.chunks() >= old.chunks()
                    && !kept.policy().lockEnd().isBefore(lockEnd))
        .orElse(now.isDeleted(old.name()) && lockEnd.equals(Instant.EPOCH));
  }
}
