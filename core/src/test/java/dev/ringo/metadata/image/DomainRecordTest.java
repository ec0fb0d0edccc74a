package dev.ringo.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.codec.BinaryCodec;
import dev.ringo.metadata.image.DomainRecord.AddChunk;
import dev.ringo.metadata.image.DomainRecord.ChangePolicy;
import dev.ringo.metadata.image.DomainRecord.CreateDomain;
import dev.ringo.metadata.image.DomainRecord.DeleteDomain;
import dev.ringo.metadata.image.DomainRecord.SetReplicaCount;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.WriteFence;
import dev.ringo.ring.DomainName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class DomainRecordTest {
  private static final DomainName NAME = DomainName.of("letters");
  private static final ChunkInfo FIRST = chunkOf(NAME, 7);
  private static final byte[] KEY = {0, -1};
  private static final Instant END = Instant.ofEpochSecond(100);
  private static final DomainRecord DELETE =
      new DeleteDomain(NAME, false, Optional.empty(), Optional.of(END));

  private MetadataImage image = MetadataImage.EMPTY;
  private long offset;

  private static ChunkInfo chunkOf(DomainName name, long creation) {
    return new ChunkInfo(name, 0, 2, false, false, creation);
  }

  private static <T> T copy(Class<T> type, T value) {
    T copy = BinaryCodec.of(type).read(BinaryCodec.of(type).encode(value));
    assertThat(copy).isEqualTo(value);
    return copy;
  }

  private void apply(DomainRecord record) {
    MetadataImage changed =
        copy(MetadataRecord.class, record).applyTo(image, ++offset).orElseThrow();
    image = changed.with(copy(DomainsImage.class, changed.domains()));
  }

  private void assertRejected(DomainRecord record, Decision reason) {
    assertThat(record.check(image)).isEqualTo(reason);
    assertThat(record.applyTo(image, ++offset)).isEmpty();
  }

  private void create(PolicyChange... policy) {
    apply(new CreateDomain(FIRST, List.of(policy)));
    apply(new AddChunk(FIRST));
  }

  private long policyOffset() {
    return image.domains().find(NAME).orElseThrow().policyOffset();
  }

  private DomainRecord change(PolicyChange change) {
    return new ChangePolicy(NAME, List.of(change), policyOffset());
  }

  private WriteFence fence() {
    return image.domains().policy(NAME).fence();
  }

  private DomainRecord deleteIfEmpty() {
    return new DeleteDomain(NAME, false, Optional.of(fence().epoch()), Optional.of(END));
  }

  @Test
  void theFirstCreatorDecidesThePolicy() {
    apply(new CreateDomain(FIRST, List.of(PolicyChange.hold(KEY, true))));
    assertRejected(new CreateDomain(chunkOf(NAME, 8), List.of()), Decision.CONFLICT);
    assertThat(image.domains().find(NAME)).isEmpty();
    apply(new AddChunk(FIRST));
    assertRejected(DELETE, Decision.HELD);
  }

  @Test
  void onlyAnIncompleteCreationIsAbortedAndItsCreatorIsFenced() {
    apply(new CreateDomain(FIRST, List.of(PolicyChange.complianceLock(END))));
    apply(new DomainRecord.AbortCreation(NAME));
    assertRejected(new AddChunk(FIRST), Decision.NO_SUCH_DOMAIN);
    ChunkInfo next = chunkOf(NAME.successor(), 8);
    apply(new CreateDomain(next, List.of()));
    assertRejected(new DomainRecord.AbortCreation(NAME), Decision.CONFLICT);
    apply(new AddChunk(next));
    assertRejected(new DomainRecord.AbortCreation(next.domain()), Decision.CONFLICT);
  }

  @Test
  void aChunkOfAnotherCreationDoesNotExtendADomain() {
    create();
    assertRejected(new AddChunk(chunkOf(NAME, 8).at(1)), Decision.CONFLICT);
    apply(new AddChunk(FIRST.at(1)));
  }

  @Test
  void lateRecordsNeitherReviveADomainNorAffectItsSuccessor() {
    create();
    DomainRecord keep = change(PolicyChange.retentionBytes(1));
    apply(DELETE);
    assertRejected(new CreateDomain(FIRST, List.of()), Decision.CONFLICT);
    assertRejected(new AddChunk(FIRST), Decision.NO_SUCH_DOMAIN);
    apply(new AddChunk(chunkOf(NAME.successor(), 8)));
    assertRejected(keep, Decision.NO_SUCH_DOMAIN);
    assertRejected(DELETE, Decision.NO_SUCH_DOMAIN);
  }

  @Test
  void aLateChangeDoesNotOverrideAHoldThatItHasNotSeen() {
    create();
    List<DomainRecord> late =
        List.of(
            change(PolicyChange.hold(KEY, false)),
            change(PolicyChange.first(1)),
            new SetReplicaCount(NAME, 1, policyOffset(), Optional.of(END)));
    apply(change(PolicyChange.hold(KEY, true)));
    late.forEach(record -> assertRejected(record, Decision.CONFLICT));
  }

  @Test
  void aLockEndsOnlyByTheTimeInTheRecord() {
    create(PolicyChange.complianceLock(END));
    Optional<Instant> early = Optional.of(END.minusSeconds(1));
    assertRejected(change(PolicyChange.complianceLock(early.get())), Decision.LOCKED);
    assertRejected(new SetReplicaCount(NAME, 1, policyOffset(), early), Decision.LOCKED);
    assertRejected(new DeleteDomain(NAME, false, Optional.empty(), early), Decision.LOCKED);
    assertRejected(
        new DeleteDomain(NAME, false, Optional.empty(), Optional.empty()), Decision.UNAVAILABLE);
    apply(DELETE);
  }

  @Test
  void aBucketIsDeletedOnlyBehindTheFenceThatWasChecked() {
    create(PolicyChange.MARK_BUCKET, PolicyChange.OBJECT_LOCK);
    assertRejected(DELETE, Decision.OBJECT_LOCK);
    assertRejected(deleteIfEmpty(), Decision.NOT_EMPTY);
    apply(change(fence().close()));
    DomainRecord delayed = deleteIfEmpty();
    DomainRecord open = change(fence().open());
    apply(open);
    apply(change(fence().close()));
    assertRejected(delayed, Decision.NOT_EMPTY);

    apply(open);
    apply(deleteIfEmpty());
    assertThat(image.domains().isDeleted(NAME)).isTrue();
  }
}
