package dev.ringo.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.model.CreateTableResult.TableCreated;
import dev.ringo.model.FetchResult.Present;
import dev.ringo.model.GetOptions;
import dev.ringo.model.TableOptions;
import dev.ringo.model.WriteResult;
import dev.ringo.model.WriteResult.Written;
import dev.ringo.testkit.harness.LiveHeap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A table on three nodes whose keys are overwritten while one of the nodes is away. */
@Tag("system")
final class OverwritesIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final int KEYS = 1_000;
  private static final int VALUE_SIZE = 100;
  private static final int ROUNDS = 200;
  private static final long LIVE_BYTES = (long) KEYS * (key(0).length + VALUE_SIZE);

  /**
   * Three times the live data, and the overhead of a partition's replica: its last batches, which
   * are compacted at 1 MiB, in memory and in files; ids; and a file that is not worth compacting.
   */
  private static final long MAX_BYTES = 3 * LIVE_BYTES + 4 * 1024 * 1024;

  @Test
  void diskUsageIsBoundedByLiveDataDespiteOverwrites() throws IOException {
    try (RingoCluster cluster = RingoCluster.startOnDisk(3)) {
      RingoClient client = cluster.client(0);
      Table<byte[], byte[]> table = create(client);
      overwrite(table, 0);
      cluster.awaitHealthy();
      cluster.crash(2);
      long pid = ProcessHandle.current().pid();
      long before = LiveHeap.bytes(pid);

      IntStream.rangeClosed(1, ROUNDS).forEach(round -> overwrite(table, round));

      assertThat((LiveHeap.bytes(pid) - before) / 2).as("heap").isLessThanOrEqualTo(MAX_BYTES);
      for (int node = 0; node < 2; node++) {
        assertThat(bytesOnDisk(cluster.node(node))).as("disk").isLessThanOrEqualTo(MAX_BYTES);
      }
      // Without compaction, the node keeps in its files all that the others send it.
      cluster.restart(2, "ringo.table.compaction-threshold=1GiB");
      cluster.awaitHealthy();
      assertThat(bytesOnDisk(cluster.node(2))).as("sent").isBetween(LIVE_BYTES, MAX_BYTES);
      for (int key = 0; key < KEYS; key++) {
        assertThat(table.fetch(key(key)).toCompletableFuture().join())
            .isInstanceOfSatisfying(
                Present.class, found -> assertThat(found.value()).isEqualTo(value(ROUNDS)));
      }
    }
  }

  private static Table<byte[], byte[]> create(RingoClient client) {
    Table<byte[], byte[]> table =
        client.table("overwritten").withWriteTimeout(TIMEOUT).withGets(GetOptions.within(TIMEOUT));
    TableOptions options = TableOptions.within(TIMEOUT).withPartitions(1).withReplicas(3);
    assertThat(client.table(table.name()).create(options).toCompletableFuture().join())
        .isInstanceOf(TableCreated.class);
    return table;
  }

  private static byte[] key(int number) {
    return String.format("key-%08d", number).getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] value(long round) {
    return ByteBuffer.allocate(VALUE_SIZE).putLong(round).array();
  }

  /** Sets all keys at the same time. */
  private static void overwrite(Table<byte[], byte[]> table, int round) {
    List<CompletionStage<WriteResult>> writes =
        IntStream.range(0, KEYS).mapToObj(key -> table.put(key(key), value(round))).toList();
    writes.forEach(
        write -> assertThat(write.toCompletableFuture().join()).isInstanceOf(Written.class));
  }

  private static long bytesOnDisk(LocalNode node) throws IOException {
    try (Stream<Path> files = Files.walk(node.directory().orElseThrow())) {
      return files
          .filter(file -> file.getParent().getFileName().toString().startsWith("rtable-"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }
}
