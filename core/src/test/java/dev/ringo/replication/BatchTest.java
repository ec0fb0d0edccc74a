package dev.ringo.replication;

import static dev.ringo.replication.Scripts.at;
import static dev.ringo.replication.Scripts.data;
import static dev.ringo.replication.Scripts.epoch;
import static dev.ringo.replication.Scripts.frames;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.IdempotencyKey;
import java.io.ByteArrayOutputStream;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class BatchTest {

  @Property
  void aPartHasJustItsEntries(
      @ForAll @IntRange(min = 1, max = 9) int count,
      @ForAll @IntRange(min = 0, max = 8) int from,
      @ForAll @IntRange(min = 0, max = 8) int to) {
    int start = Math.min(from, to) % count;
    int end = Math.max(start, Math.min(Math.max(from, to), count - 1));
    Batch part = data(3, 100, count).between(100 + start, 100 + end);
    assertThat(part.first()).isEqualTo(100 + start);
    assertThat(part.last()).isEqualTo(100 + end);
    assertThat(part.bytes()).isEqualTo(frames(100 + start, end - start + 1));
    assertThat(part.epoch()).isEqualTo(epoch(3));
  }

  @Test
  void metadataStaysWithItsEntry() {
    byte[] metadata = IdempotencyKey.of(new byte[] {7}).metadataFrame();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(frames(1, 1));
    bytes.writeBytes(metadata);
    bytes.writeBytes(frames(2, 1));
    Batch batch = new Batch(epoch(1), 1, 2, Batch.Kind.DATA, bytes.toByteArray());
    assertThat(batch.from(2).bytes()).hasSize(metadata.length + frames(2, 1).length);
    assertThat(batch.between(1, 1).bytes()).isEqualTo(frames(1, 1));
    assertThat(batch.from(1)).isSameAs(batch);
  }

  @Test
  void batchesThatFollowEachOtherAreJoined() {
    Batch joined = Batch.join(List.of(data(1, 1, 2), data(1, 3, 1), data(1, 4, 3)));
    assertThat(joined.last()).isEqualTo(6);
    assertThat(joined.bytes()).isEqualTo(frames(1, 6));
  }

  @Test
  void onlyDataOfOneEpochThatFollowsIsJoined() {
    Batch batch = data(1, 1, 2);
    assertThat(batch.canJoin(data(1, 3, 1))).isTrue();
    assertThat(batch.canJoin(data(1, 4, 1))).isFalse();
    assertThat(batch.canJoin(data(2, 3, 1))).isFalse();
    assertThat(batch.canJoin(Batch.seal(at(1, 3)))).isFalse();
    assertThat(Batch.barrier(at(1, 1), 1).canJoin(data(1, 2, 1))).isFalse();
  }
}
