package dev.ringo.maintenance.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import dev.ringo.storage.log.Damage;
import dev.ringo.storage.log.EntryStore;
import dev.ringo.storage.log.StoredLog;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** A repair restores the original bytes exactly. */
final class RepairTest {

  private static final Epoch EPOCH = new Epoch(1, 1);
  private static final ReplicaId HERE = replica(1);

  private static final ChunkInfo CHUNK = new ChunkInfo(DomainName.of("d"), 0, 2, false, false, 1);
  private static final byte[] BETWEEN_BATCHES = new byte[90];

  private static ReplicaId replica(long node) {
    return new ReplicaId(new NodeId(new RingPosition(node, 0)), 1, 1);
  }

  /** The bytes of a data file, which may be damaged. */
  private record Image(byte[] bytes) implements EntryStore {

    @Override
    public long add(Batch batch, long written) {
      return written;
    }

    @Override
    public Reader reader(int ahead) {
      return offset -> {
        int end = (int) offset;
        Frame frame;
        do {
          frame = Frame.at(bytes, end);
          end += frame.length();
        } while (!frame.endsEntry());
        return new EntryScan(bytes, (int) offset);
      };
    }

    @Override
    public void close() {}
  }

  /** Returns some batches of entries, as they are in a data file. */
  private static List<Batch> batches(Random random) {
    List<Batch> batches = new ArrayList<>();
    long next = 1;
    for (int i = 0; i < 4; i++) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      int count = 1 + random.nextInt(6);
      for (int entry = 0; entry < count; entry++) {
        if (random.nextInt(4) == 0) {
          bytes.writeBytes(
              Frame.encode(new EntryId(0), Frame.SKIP | Frame.METADATA, new byte[0], new byte[16]));
        }
        byte[] value = new byte[random.nextInt(100)];
        random.nextBytes(value);
        bytes.writeBytes(Frame.encode(new EntryId(7L << 32), 0, new byte[] {(byte) i, 2}, value));
      }
      batches.add(new Batch(EPOCH, next, count, Batch.Kind.DATA, bytes.toByteArray()));
      next += count;
    }
    return batches;
  }

  private static byte[] fileOf(List<Batch> batches) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    for (Batch batch : batches) {
      file.writeBytes(batch.bytes());
      file.writeBytes(BETWEEN_BATCHES);
    }
    return file.toByteArray();
  }

  /** Reads a log from a file, like a node at its start. */
  private static StoredLog read(List<Batch> written, byte[] file) {
    StoredLog log = new StoredLog(new Image(file), true, bytes -> {});
    int offset = 0;
    for (Batch batch : written) {
      int end = offset + batch.bytes().length;
      byte[] found = Arrays.copyOfRange(file, offset, end);
      log.add(new Batch(EPOCH, batch.first(), batch.count(), batch.kind(), found), offset);
      log.check(batch.first(), batch.last());
      offset = end + BETWEEN_BATCHES.length;
    }
    return log;
  }

  @Property(tries = 2000)
  void repairRestoresTheFileAfterAnyEntryDamage(@ForAll long seed) {
    Random random = new Random(seed);
    List<Batch> batches = batches(random);
    byte[] whole = fileOf(batches);
    byte[] file = whole.clone();
    StoredLog intact = read(batches, whole);
    for (int flips = 1 + random.nextInt(6); flips > 0; flips--) {
      Batch batch = batches.get(random.nextInt(batches.size()));
      int at = (int) intact.offsetOf(batch.first()) + random.nextInt(batch.bytes().length);
      file[at] ^= (byte) (1 + random.nextInt(255));
    }
    long last = batches.get(batches.size() - 1).last();
    for (int round = 0; round < 2; round++) {
      // Reads the log again after the gaps are repaired, as they may hide other damage.
      StoredLog log = read(batches, file);
      PublishedReplica replica = copy(log, last);
      for (long index : log.damage().entries()) {
        repair(Repair.entry(replica, index), intact, file);
      }
      for (Damage.Gap gap : log.damage().gaps()) {
        repair(Repair.gap(replica, gap), intact, file);
      }
    }
    assertThat(file).isEqualTo(whole);
    assertThat(read(batches, file).isDamaged()).isFalse();
  }

  private static PublishedReplica copy(StoredLog log, long last) {
    EpochRuns runs = EpochRuns.EMPTY.plus(EPOCH, last);
    return new PublishedReplica(HERE, CHUNK, EPOCH, runs, 0, 0, 0, false, 0, log);
  }

  private static void repair(Repair repair, StoredLog source, byte[] file) {
    while (repair.next() <= repair.damage().last()) {
      assertThat(repair.accept(source.read(repair.next(), repair.damage().last(), 100))).isTrue();
    }
    byte[] after = repair.bytes();
    System.arraycopy(after, 0, file, (int) repair.damage().offset(), after.length);
  }

  /** The bytes are from another log, or have another length. */
  @Test
  void mismatchedEntriesAreRejected() {
    List<Batch> batches = batches(new Random(3));
    byte[] file = fileOf(batches);
    file[4] ^= 1;
    StoredLog log = read(batches, file);
    assertThat(log.damage().gaps()).hasSize(1);
    PublishedReplica replica = copy(log, batches.get(3).last());
    Repair repair = Repair.gap(replica, log.damage().gaps().get(0));
    byte[] longer = Frame.encode(new EntryId(1), 0, new byte[2], new byte[300]);
    assertThat(repair.accept(List.of(new Batch(EPOCH, 1, 1, Batch.Kind.DATA, longer)))).isFalse();
    Batch first = batches.get(0).between(1, 1);
    Batch foreign = new Batch(new Epoch(2, 1), 1, 1, Batch.Kind.DATA, first.bytes());
    repair.reset();
    assertThat(repair.accept(List.of(foreign))).isFalse();
    assertThat(repair.accept(List.of())).isFalse();
    assertThat(repair.accept(List.of(first))).isTrue();
  }

  @Test
  void anEntryMayEndBeforeALostTrailerButNotCoverAnIntactOne() {
    byte[] entry = Frame.encode(new EntryId(1), 0, new byte[2], new byte[100]);
    List<Batch> batches = List.of(new Batch(EPOCH, 1, 1, Batch.Kind.DATA, entry));
    Repair repair = Repair.entry(copy(read(batches, fileOf(batches)), 1), 1);
    assertThat(repair.accept(batches)).isTrue();
    byte[] there = new byte[entry.length + Frame.OVERHEAD];
    assertThat(repair.mayOverwrite(there)).isTrue();
    assertThat(repair.mayOverwrite(new byte[entry.length - 1])).isFalse();

    byte[] trailer = Frame.encode(new EntryId(0), Frame.TRAILER, new byte[0], new byte[0]);
    System.arraycopy(trailer, 0, there, entry.length - 1, trailer.length);
    assertThat(repair.mayOverwrite(there)).isFalse();
  }
}
