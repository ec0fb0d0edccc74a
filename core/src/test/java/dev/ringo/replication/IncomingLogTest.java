package dev.ringo.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import java.util.List;
import org.junit.jupiter.api.Test;

final class IncomingLogTest {
  private static final Epoch FIRST = new Epoch(1, 1);
  private static final Epoch SECOND = new Epoch(2, 1);
  private static final byte[] ENTRY = Frame.encode(EntryId.at(1), 0, new byte[1], new byte[1]);

  private final IncomingLog log =
      new IncomingLog(
          new Protocol.Transfer(SECOND, EpochRuns.EMPTY.plus(FIRST, 3).plus(SECOND, 1)));

  private static Batch data(Epoch epoch, long index) {
    return new Batch(epoch, index, 1, Batch.Kind.DATA, ENTRY);
  }

  @Test
  void onlyTheNextIntactEntriesOfTheOwnersLogAreAccepted() {
    byte[] damaged = ENTRY.clone();
    damaged[Frame.BODY_OFFSET] ^= 1;
    Batch first = data(FIRST, 1);
    for (Batch invalid :
        List.of(
            first,
            data(FIRST, 3),
            data(SECOND, 2),
            Batch.join(List.of(data(FIRST, 2), data(FIRST, 3), data(FIRST, 4))),
            new Batch(FIRST, 2, 2, Batch.Kind.DATA, ENTRY),
            new Batch(FIRST, 2, 1, Batch.Kind.SEAL, ENTRY),
            new Batch(FIRST, 2, 1, Batch.Kind.DATA, damaged))) {
      assertThat(log.accept(List.of(first, invalid))).as("%s", invalid).isEmpty();
    }

    assertThat(log.accept(List.of(first, data(FIRST, 2), data(FIRST, 3)))).isPresent();
    assertThat(log.isComplete()).isFalse();
    List<Batch> seal = List.of(Batch.seal(new LogPosition(SECOND, 4)));
    assertThat(log.accept(seal)).contains(new ReplicaLog.Appended(3, seal));
    assertThat(log.isComplete()).isTrue();
    assertThat(log.accept(List.of(data(SECOND, 5)))).isEmpty();
  }
}
