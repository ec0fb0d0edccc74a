package dev.ringo.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.codec.BinaryCodec;
import dev.ringo.format.file.Erasure;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ErasureRecordTest {
  private static final DomainName NAME = DomainName.of("n".repeat(DomainName.MAX_BYTES));
  private static final ChunkInfo CHUNK = new ChunkInfo(NAME, 0, 2, false, false, 7, 0);
  private static final byte[] KEY = {1};
  private static final String HASH = Erasure.hash(CHUNK.creation(), KEY);
  private static final Erasure OF_KEY = new Erasure(NAME, HASH, 100, 1);
  private static final Instant NOW = Instant.ofEpochSecond(100);

  private MetadataImage image =
      new DomainRecord.AddChunk(CHUNK).applyTo(MetadataImage.EMPTY, 0).orElseThrow();

  private boolean apply(MetadataRecord record) {
    Optional<MetadataImage> after = record.applyTo(image, 0);
    image = after.orElse(image);
    return after.isPresent();
  }

  private void change(PolicyChange change) {
    assertThat(apply(new DomainRecord.ChangePolicy(NAME, List.of(change), 0))).isTrue();
  }

  private boolean erase(boolean isBucket, Optional<Instant> now) {
    return apply(new ErasureRecord.Erase(NAME, HASH, isBucket, now, List.of(OF_KEY)));
  }

  private boolean isErased(EntryId id) {
    return image.erasures().isErased(CHUNK, Frame.at(Frame.encode(id, 0, KEY, KEY), 0));
  }

  @Test
  void aHoldProtectsOnlyItsKey() {
    change(PolicyChange.hold(new byte[] {2}, true));
    change(PolicyChange.hold(KEY, true));
    assertThat(erase(false, Optional.of(NOW))).isFalse();
    change(PolicyChange.hold(KEY, false));
    assertThat(erase(false, Optional.empty())).isTrue();
  }

  @Test
  void aLockAppliesUntilATrustedClockReachesItsEnd() {
    change(PolicyChange.lock(NOW));
    assertThat(erase(false, Optional.empty())).isFalse();
    assertThat(erase(false, Optional.of(NOW.minusSeconds(1)))).isFalse();
    assertThat(erase(false, Optional.of(NOW))).isTrue();
  }

  @Test
  void aBucketRejectsAnErasureThatHasNotCheckedItsObjects() {
    change(PolicyChange.MARK_BUCKET);
    assertThat(erase(false, Optional.of(NOW))).isFalse();
    assertThat(erase(true, Optional.of(NOW))).isTrue();
  }

  @Test
  void anErasureNeverShrinksAndOutlivesItsDomain() {
    erase(false, Optional.of(NOW));
    apply(new ErasureRecord.Reinstate(List.of(new Erasure(NAME, HASH, 50, 2))));
    apply(new DomainRecord.DeleteDomain(NAME, false, Optional.empty(), Optional.of(NOW)));
    assertThat(erase(false, Optional.of(NOW))).isFalse();
    assertThat(isErased(EntryId.at(100))).isTrue();
    assertThat(isErased(EntryId.at(101))).isFalse();
  }

  @Test
  void aFullRecordFitsIntoTheLogAndItsVersionsAreStoredCompactly() {
    List<Erasure> versions =
        LongStream.range(0, ErasureRecord.MAX_ERASURES)
            .mapToObj(
                i ->
                    new Erasure(
                        NAME,
                        Erasure.idOf(HASH, new EntryId(Long.MAX_VALUE - i)),
                        Long.MAX_VALUE,
                        i))
            .toList();
    MetadataRecord record = new ErasureRecord.Erase(NAME, HASH, false, Optional.of(NOW), versions);
    assertThat(BinaryCodec.of(MetadataRecord.class).encode(record)).hasSizeLessThan(64 * 1024);
    apply(record);
    assertThat(isErased(new EntryId(Long.MAX_VALUE))).isTrue();
    assertThat(isErased(EntryId.at(1))).isFalse();

    BinaryCodec<ErasuresImage> codec = BinaryCodec.of(ErasuresImage.class);
    byte[] snapshot = codec.encode(image.erasures());
    assertThat(snapshot).hasSizeLessThan(DomainName.MAX_BYTES + 42 * versions.size());
    assertThat(codec.read(snapshot).all()).containsExactlyInAnyOrderElementsOf(versions);
  }
}
