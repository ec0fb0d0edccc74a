package dev.ringo.replica;

import static dev.ringo.replica.ReplicaOnDisk.CHUNK;
import static dev.ringo.replica.ReplicaOnDisk.EPOCH;
import static dev.ringo.replica.ReplicaOnDisk.REPLICA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.replica.store.StorageLimit;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Capacity;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.Protocol.Append;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.replication.ReplicaLog.Claimed;
import dev.ringo.storage.log.MemoryEntries;
import dev.ringo.storage.log.PersistedEvent;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

final class ReplicaStateTest {

  private static final int KEYS = 4_096;
  private static final int KEY_BYTES = 1_000;

  private final StorageLimit limit = new StorageLimit(Long.MAX_VALUE / 2, true);
  private final ReplicaState state = new ReplicaState(limit, new MemoryEntries());

  private void fillWithLongKeys() {
    state.apply(new PersistedEvent(new Claimed(REPLICA, EPOCH, CHUNK)));
    Random random = new Random(1);
    for (int i = 0; i < KEYS; i++) {
      byte[] key = new byte[KEY_BYTES];
      random.nextBytes(key);
      byte[] entry = Frame.encode(new EntryId(i), 0, key, new byte[0]);
      Batch batch = new Batch(EPOCH, i + 1, 1, Batch.Kind.DATA, entry);
      state.apply(new PersistedEvent(new Appended(i, List.of(batch))));
    }
    state
        .log()
        .reply(new Append(EPOCH, new LogPosition(EPOCH, KEYS), List.of(), KEYS, 0), Capacity.ALL);
  }

  @Test
  void longKeysCountOnceAgainstTheLimitWhileTheyAreSortedInMemory() {
    fillWithLongKeys();
    long all = (long) KEYS * KEY_BYTES;
    state.sortKeys();
    Awaitility.await().atMost(ReplicaOnDisk.LIMIT).until(() -> limit.stored() > all);
    state.sortKeys();
    assertThat(limit.stored()).isLessThan(all + all / 10);
    state.restart();
    assertThat(limit.stored()).isZero();
  }

  @Test
  void keysThatAListingHasSortedCountUntilAnErasureDropsThem() {
    fillWithLongKeys();
    long unsorted = limit.stored();
    state.entries().hasSortedKeys(KEYS);
    Awaitility.await()
        .atMost(ReplicaOnDisk.LIMIT)
        .until(() -> limit.stored() > (long) KEYS * KEY_BYTES);
    state.erased(Map.of());
    assertThat(limit.stored()).isEqualTo(unsorted);
  }
}
