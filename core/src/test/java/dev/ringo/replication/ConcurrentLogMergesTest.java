package dev.ringo.replication;

import static dev.ringo.replication.Scripts.A;
import static dev.ringo.replication.Scripts.INFO;
import static dev.ringo.replication.Scripts.epoch;
import static dev.ringo.replication.Scripts.first;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.Granted;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Replicas return to a domain with values that no other replica has. Meanwhile its chunks fill up,
 * evict old entries from their deduplication windows and change owners, and replies are delayed,
 * lost and duplicated.
 */
final class ConcurrentLogMergesTest {

  private static final int WORLDS = 3_000;
  private static final int STEPS = 20_000;

  private SplittableRandom random;
  private final List<Chunk> chunks = new ArrayList<>();
  private final Map<ReplicaId, Returned> returned = new HashMap<>();
  private final List<Runnable> late = new ArrayList<>();
  private long now;
  private int lastId;

  private record Returned(EpochRuns log, List<Batch> batches) {}

  @Test
  void aDroppedReplicasEntriesAreInTheDomainExactlyOnce() {
    for (int seed = 0; seed < WORLDS; seed++) {
      new ConcurrentLogMergesTest().run(seed);
    }
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  private byte[] entry() {
    // Some in the same second have the same id.
    lastId++;
    EntryId id = new EntryId(((long) (lastId / 8) + 1) << Integer.SIZE | random.nextInt(30));
    byte[] text = Integer.toString(lastId).getBytes(StandardCharsets.US_ASCII);
    return Frame.encode(id, 0, text, text);
  }

  private void run(int number) {
    String seed = "seed " + number;
    random = new SplittableRandom(number);
    chunks.add(new Chunk(0));
    int before = random.nextInt(4);
    IntStream.range(0, before).forEach(i -> chunks.get(0).appender.put(entry(), Origin.WRITER));
    for (int replica = 2 + random.nextInt(3); replica > 1; replica--) {
      returned.put(Scripts.replica(replica), divergedReplica(replica));
    }
    for (int step = 0; step < STEPS && !returned.isEmpty(); step++) {
      now++;
      Chunk chunk = chunks.get(random.nextInt(chunks.size()));
      switch (random.nextInt(12)) {
        case 0 -> chunks.get(chunks.size() - 1).appender.put(entry(), Origin.WRITER);
        case 1 -> chunk.commit();
        case 2 -> {
          if (step < STEPS / 2 && chance(10)) {
            chunk.begin();
          }
        }
        case 3 -> {
          if (chance(5) && chunks.size() < 4 && chunk == chunks.get(chunks.size() - 1)) {
            chunk.ownership.seal();
            chunks.add(new Chunk(chunks.size()));
          }
        }
        case 4 -> List.copyOf(returned.keySet()).forEach(replica -> call(replica, seed));
        default -> {
          if (!late.isEmpty()) {
            int next = random.nextInt(late.size());
            (chance(10) ? late.get(next) : late.remove(next)).run();
          }
        }
      }
    }
    assertThat(returned).as(seed).isEmpty();
  }

  private Returned divergedReplica(int replica) {
    Chunk chunk = chunks.get(0);
    long common = random.nextLong(chunk.ownership.log().last() + 1);
    EpochRuns log = chunk.ownership.log().upTo(common);
    List<Batch> batches = new ArrayList<>(chunk.log.subList(0, (int) common));
    for (int more = random.nextInt(1, 8); more > 0; more--) {
      Epoch epoch = new Epoch(1, replica);
      batches.add(new Batch(epoch, log.last() + 1, 1, Batch.Kind.DATA, entry()));
      log = log.plus(epoch, 1);
    }
    return new Returned(log, batches);
  }

  private void call(ReplicaId replica, String seed) {
    Returned back = returned.get(replica);
    LogPosition forced = back.log().lastPosition();
    if (!chunks.get(0).merge.mayDrop(replica, epoch(1), back.log(), forced)) {
      return;
    }
    for (Batch batch : back.batches()) {
      if (batch.kind() == Batch.Kind.DATA) {
        String value = value(batch.bytes());
        assertThat(chunks.stream().mapToLong(chunk -> chunk.committed(value)).sum())
            .as("%s: %s of %s", seed, value, replica)
            .isEqualTo(1);
      }
    }
    returned.remove(replica);
  }

  private static String value(byte[] entry) {
    return new String(Frame.at(entry, 0).value(), StandardCharsets.US_ASCII);
  }

  private void answerLate(Runnable answer) {
    if (!chance(3)) {
      late.add(answer);
    }
  }

  /** A chunk with one replica. */
  private final class Chunk
      implements Ownership.Effects, Appender.Chunk, DivergentLogMerge.Effects {

    final int number;
    final List<Batch> log = new ArrayList<>();
    int epoch = 1;
    Ownership ownership;
    DeduplicationWindow known;
    Appender appender;
    DivergentLogMerge merge;

    Chunk(int number) {
      this.number = number;
      begin();
    }

    /** The next owner takes over. */
    void begin() {
      EpochRuns had = ownership == null ? EpochRuns.EMPTY : ownership.log();
      ChunkEnd end = log.stream().reduce(ChunkEnd.NONE, ChunkEnd::with, (a, b) -> b);
      epoch++;
      ownership = new Ownership(epoch(epoch), INFO.at(number), first(A), this);
      ownership.start(Set.of(), false);
      ownership.onGranted(A, new Granted(epoch(epoch), 0, had, first(A), 0, end));
      commit();
      known = new DeduplicationWindow(new DeduplicationWindow.Limits(5, 10, 600), -1);
      for (Batch batch : log) {
        if (batch.kind() == Batch.Kind.DATA) {
          EntryScan scan = new EntryScan(batch.bytes(), 0);
          scan.next();
          known.add(scan.frame().id(), scan.contentHash(), batch.first());
        }
      }
      appender = new Appender(ownership, true, 600, this);
      merge =
          new DivergentLogMerge(INFO.at(number), ownership, appender, random.nextLong(), 50, this);
    }

    void commit() {
      ownership.onMatched(A, ownership.log().last(), Capacity.ALL);
    }

    long committed(String value) {
      return log.stream()
          .filter(batch -> batch.kind() == Batch.Kind.DATA)
          .filter(batch -> batch.first() <= ownership.committed())
          .filter(batch -> value(batch.bytes()).equals(value))
          .count();
    }

    @Override
    public void offer(Batch batch) {
      for (long index = batch.first(); index <= batch.last(); index++) {
        log.add(batch.between(index, index));
      }
    }

    @Override
    public boolean isStored(Frame entry) {
      return log.stream()
          .filter(batch -> batch.kind() == Batch.Kind.DATA)
          .map(batch -> Frame.at(batch.bytes(), 0))
          .anyMatch(at -> at.id().equals(entry.id()) && Arrays.equals(at.key(), entry.key()));
    }

    @Override
    public boolean fetch(long question, ReplicaId replica, long from, long to) {
      List<Batch> all = returned.get(replica).batches();
      int upTo = (int) Math.min(to, from + random.nextInt(3));
      List<Batch> page = all.subList((int) from - 1, upTo);
      answerLate(() -> merge.onFetched(question, page));
      return true;
    }

    @Override
    public void put(long question, long chunk, byte[] entries) {
      answerLate(
          () -> {
            if (chunk < chunks.size()) {
              Chunk next = chunks.get((int) chunk);
              Appender.Outcome outcome = next.appender.put(entries, Origin.REPLICA);
              next.commit();
              answerLate(() -> merge.onPutReply(question, outcome.statuses()));
            }
          });
    }

    @Override
    public PutStatus admission(int bytes) {
      return chance(10) ? PutStatus.BUSY : PutStatus.STORED;
    }

    @Override
    public DeduplicationWindow deduplicationWindow() {
      return known;
    }

    @Override
    public long now() {
      return now;
    }

    @Override
    public boolean canDeduplicate(ReplicaId replica) {
      return true;
    }

    @Override
    public void onAppended(long bytes) {}

    @Override
    public void transferBlobs(long question, long chunk, ReplicaId from, List<BlobRef> values) {}

    @Override
    public void open(ReplicaId replica, Claim claim) {}

    @Override
    public void close(ReplicaId replica) {}

    @Override
    public void drop(ReplicaId replica) {}

    @Override
    public void begin(ReplicaId replica, EpochRuns log) {}

    @Override
    public void confirm(long round) {}

    @Override
    public void onServing() {}

    @Override
    public void publish(OwnedLog log) {}

    @Override
    public void committed(long committed, long byAll) {}

    @Override
    public void onConfirmed(long round) {}

    @Override
    public void onLost(Epoch by) {}
  }
}
