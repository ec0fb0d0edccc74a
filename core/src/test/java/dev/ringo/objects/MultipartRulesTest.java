package dev.ringo.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.format.ValueDigest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MultipartRulesTest {

  private static final byte[] LARGE = new byte[UploadedPart.MIN_BYTES];
  private static final byte[] SMALL = {1, 2, 3};

  private final List<ObjectEntry> log = new ArrayList<>();
  private final Upload upload = start();

  private ObjectEntry append(long length, Metadata metadata) {
    ObjectEntry entry = new ObjectEntry(new EntryId(log.size() + 1L), 0, length, metadata);
    log.add(entry);
    return entry;
  }

  private ObjectEntry append(Attributes attributes) {
    return append(0, attributes.applyTo(Metadata.NONE));
  }

  private Upload start() {
    return new Upload("key", append(Attributes.of(EntryKind.UPLOAD)));
  }

  private UploadedPart part(Upload of, int number, byte[] bytes) {
    ValueDigest digest = new ValueDigest();
    digest.add(ByteBuffer.wrap(bytes));
    return new UploadedPart(
        append(
            bytes.length,
            UploadedPart.describe(of, number, digest.describe(of.id()), Attributes.NONE)));
  }

  private UploadState state() {
    UploadState state = new UploadState(upload.id());
    log.forEach(state::add);
    return state;
  }

  private Attributes manifestOf(UploadedPart... parts) {
    SortedMap<Integer, String> etags = new TreeMap<>();
    Stream.of(parts).forEach(part -> etags.put(part.number(), part.etag()));
    return state().manifestOf(upload, state().select(etags), Attributes.NONE);
  }

  private List<UploadedPart> deadParts() {
    PartLiveness liveness = new PartLiveness();
    log.forEach(liveness::add);
    return log.stream()
        .filter(liveness.deadGiven(ObjectHistory.of(log)))
        .filter(entry -> entry.kind() != EntryKind.UPLOAD)
        .map(UploadedPart::new)
        .toList();
  }

  private void assertRefused(ObjectException.Reason reason, UploadedPart... parts) {
    assertThatThrownBy(() -> manifestOf(parts))
        .isInstanceOfSatisfying(
            ObjectException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }

  @Test
  void onlyTheNewestPartsOfAnOpenUploadCompleteIt() {
    UploadedPart replaced = part(upload, 1, LARGE);
    UploadedPart first = part(upload, 1, SMALL);
    assertRefused(ObjectException.Reason.INVALID_PART, replaced);
    assertRefused(ObjectException.Reason.INVALID_PART, part(start(), 2, SMALL));
    assertRefused(ObjectException.Reason.PART_TOO_SMALL, first, part(upload, 2, SMALL));
    append(0, Upload.endOf(upload.id()));
    assertRefused(ObjectException.Reason.NO_SUCH_UPLOAD, first);
  }

  @Test
  void usedPartsDieWithTheirObjectAndOthersWithTheCompletion() {
    UploadedPart replaced = part(upload, 1, SMALL);
    UploadedPart used = part(upload, 1, SMALL);
    UploadedPart omitted = part(upload, 2, SMALL);
    part(start(), 1, SMALL);
    assertThat(deadParts()).isEmpty();

    append(manifestOf(used).asNullVersion());
    assertThat(deadParts()).containsExactly(replaced, omitted);

    append(Attributes.of(EntryKind.VALUE).asNullVersion());
    assertThat(deadParts()).containsExactly(replaced, used, omitted);
  }

  @Test
  void mergedManifestsKeepTheirPartsDespiteAnAbortAndEachOther() {
    UploadedPart one = part(upload, 1, SMALL);
    UploadedPart other = part(upload, 2, SMALL);
    List<Attributes> divergent = List.of(manifestOf(one), manifestOf(other));
    append(0, Upload.endOf(upload.id()));
    assertThat(deadParts()).containsExactly(one, other);

    divergent.forEach(this::append);
    assertThat(deadParts()).isEmpty();
  }

  @Test
  void aManifestDescribesExactlyTheBytesOfItsParts() throws IOException {
    UploadedPart[] parts = {part(upload, 3, LARGE), part(upload, 10_000, SMALL)};
    byte[] whole = ByteBuffer.allocate(LARGE.length + SMALL.length).put(LARGE).put(SMALL).array();
    PartList list = PartList.decode(PartList.of(List.of(parts)).encode());

    assertThat(new ManifestAttributes(manifestOf(parts)).crc()).isEqualTo(Frame.crcOf(whole));
    assertThat(list.between(0, LARGE.length)).map(PartList.Item::number).containsExactly(3);
    assertThat(list.between(LARGE.length - 1, LARGE.length + 1))
        .map(PartList.Item::number)
        .containsExactly(3, 10_000);
    assertThat(list.matches(new ByteArrayInputStream(whole))).isTrue();
    for (byte[] other :
        List.of(LARGE, new byte[whole.length], Arrays.copyOf(whole, whole.length + 1))) {
      assertThat(list.matches(new ByteArrayInputStream(other))).isFalse();
    }
  }

  @Test
  void theEncodingIsStableAndAllowsTerabytes() {
    String stored =
        "ab".repeat(32) + "0200080706050403020100000040".repeat(UploadedPart.MAX_NUMBER);
    PartList list = PartList.decode(HexFormat.of().parseHex(stored));

    assertThat(list.items().get(9))
        .isEqualTo(new PartList.Item(2, new EntryId(0x0102030405060708L), 9L << 30, 1 << 30));
    assertThat(list.size()).isEqualTo(10_000L << 30);
    assertThatThrownBy(() -> PartList.decode(new byte[47]))
        .isInstanceOf(DamagedEntryException.class);
  }
}
