package dev.ringo.spark;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.count;
import static org.apache.spark.sql.functions.length;
import static org.apache.spark.sql.functions.sum;
import static org.apache.spark.sql.functions.udf;
import static org.apache.spark.sql.types.DataTypes.StringType;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.OperatingSystemMXBean;
import dev.ringo.httpclient.Domain;
import dev.ringo.httpclient.Domain.Item;
import dev.ringo.httpclient.PutResult.Stored;
import dev.ringo.httpclient.Ringo;
import dev.ringo.httpclient.Settings;
import dev.ringo.spark.LocalNodes.Node;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.expressions.UserDefinedFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts a domain on three nodes with Spark while one of them is lost with its disk, with DuckDB,
 * and with the program in {@code examples/mapreduce}.
 *
 * <p>{@code -Dringo.bulk.megabytes=5000} sets the size of the values, and prints figures that mean
 * something.
 */
@Tag("system")
final class BulkCountIT {

  private static final int MEGABYTES = Integer.getInteger("ringo.bulk.megabytes", 40);
  private static final int ENTRIES = MEGABYTES * 32;
  private static final int VALUE_BYTES = 1_000_000 / 32;
  private static final int KEYS = 100;
  private static final int BATCH = 320;
  private static final Duration LIMIT = Duration.ofMinutes(3).plusSeconds(MEGABYTES / 2);

  /** A node failure, triggered by the first task that reads an entry. */
  private static final AtomicReference<Runnable> LOSS = new AtomicReference<>();

  @TempDir private static Path directory;

  private final Path data = directory.resolve("data");

  @Test
  void sparkAndTheOthersCountRightAlthoughANodeIsLost() throws Exception {
    Map<String, Long> expected =
        IntStream.range(0, ENTRIES)
            .boxed()
            .collect(Collectors.groupingBy(BulkCountIT::key, Collectors.counting()));
    String chunkSize = "ringo.domain.chunk-size=" + Math.max(1, MEGABYTES / 50) + "MiB";
    try (LocalNodes nodes = LocalNodes.start(data, directory, 3, chunkSize)) {
      timed("put into three nodes", () -> fill(nodes));
      try (SparkSession spark = LocalSpark.start(directory)) {
        spark.range(1).count();
        Node first =
            nodes.nodes().stream().min(Comparator.comparing(Node::directory)).orElseThrow();
        forget(first.directory());
        timed("plain read of the files", () -> read(first.directory()));
        forget(first.directory());
        timed("Spark's count()", () -> check(events(spark).count()));
        timed(
            "Spark's count of each key, while a node is lost",
            () -> assertThat(countWhileLosing(first, spark)).isEqualTo(expected));
      }
      timed(
          "examples/mapreduce, without the node",
          () -> assertThat(countWithReader()).isEqualTo(expected));
      String file = directory.resolve("events.parquet").toString();
      timed("ringo export to Parquet", () -> nodes.run(LIMIT, "export", "events", file));
      timed(
          "DuckDB's count of each key",
          () -> assertThat(countWithDuckDb(file)).isEqualTo(expected));
    }
  }

  private interface Step {
    void run() throws Exception;
  }

  /** Prints the duration of a step, and the CPU time of this JVM, in which Spark runs. */
  private static void timed(String what, Step step) throws Exception {
    long begin = System.nanoTime();
    long processors = cpuNanos();
    step.run();
    double seconds = (System.nanoTime() - begin) / 1e9;
    System.out.printf(
        "| %s | %.1f s | %.0f MB/s | %.1f s of a processor |%n",
        what, seconds, MEGABYTES / seconds, (cpuNanos() - processors) / 1e9);
  }

  private static long cpuNanos() {
    return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
        .getProcessCpuTime();
  }

  private static String key(int entry) {
    return "key" + entry % KEYS;
  }

  private static void fill(LocalNodes nodes) {
    Settings settings = Settings.of(nodes.urls().split(",")).withTimeout(LocalNodes.GENEROUS);
    Domain<String, byte[]> events = Ringo.connect(settings).domain("events");
    events.create();
    IntStream.range(0, ENTRIES / BATCH)
        .parallel()
        .forEach(
            batch -> {
              List<Item<String, byte[]>> items = new ArrayList<>();
              for (int entry = batch * BATCH; entry < (batch + 1) * BATCH; entry++) {
                items.add(new Item<>(key(entry), value(entry)));
              }
              assertThat(events.putAll(items)).hasOnlyElementsOfType(Stored.class);
            });
  }

  /** Returns alphanumeric text that compresses poorly. */
  private static byte[] value(int entry) {
    byte[] text = new byte[VALUE_BYTES];
    long random = entry + 1L;
    for (int i = 0; i < text.length; i++) {
      random ^= random << 13;
      random ^= random >>> 7;
      random ^= random << 17;
      text[i] = (byte) ('0' + (random & 63));
    }
    return text;
  }

  private static List<Path> dataOf(Path node) throws IOException {
    // A recursive walk would fail on index files that the node deletes meanwhile.
    try (Stream<Path> children = Files.list(node)) {
      return children.map(child -> child.resolve("data")).filter(Files::isRegularFile).toList();
    }
  }

  /** Drops the data files of a node from the page cache, so that they are read from the disk. */
  private static void forget(Path node) throws Exception {
    String script =
        "sync \"$@\" && for file; do dd if=\"$file\" iflag=nocache count=0 status=none; done";
    List<String> command = new ArrayList<>(List.of("sh", "-c", script, "sh"));
    dataOf(node).forEach(file -> command.add(file.toString()));
    Process process = new ProcessBuilder(command).inheritIO().start();
    assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  /** Reads the data files of a node, several at the same time. */
  private static void read(Path node) throws IOException {
    dataOf(node).parallelStream().forEach(BulkCountIT::readFile);
  }

  private static void readFile(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] buffer = new byte[1 << 20];
      while (in.read(buffer) >= 0) {}
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Dataset<Row> events(SparkSession spark) {
    return spark.read().format("ringo").option("domain", "events").load(data.toString());
  }

  private static void check(long entries) {
    assertThat(entries).isEqualTo(ENTRIES);
  }

  /** Counts the entries. During the first part, kills the node and deletes its files. */
  private Map<String, Long> countWhileLosing(Node node, SparkSession spark) {
    Dataset<Row> events = events(spark);
    assertThat(events.rdd().getNumPartitions()).isGreaterThan(20);
    LOSS.set(() -> lose(node));
    UserDefinedFunction key = udf((UDF1<byte[], String>) BulkCountIT::readKey, StringType);
    List<Row> rows =
        events
            .groupBy(key.apply(col("key")).as("key"))
            .agg(count("*"), sum(length(col("value"))))
            .collectAsList();
    assertThat(LOSS).hasNullValue();
    assertThat(node.directory()).doesNotExist();
    Map<String, Long> counts = new HashMap<>();
    for (Row row : rows) {
      counts.put(row.getString(0), row.getLong(1));
      assertThat(row.getLong(2)).isEqualTo(row.getLong(1) * VALUE_BYTES);
    }
    return counts;
  }

  /** Returns a key as text. Spark calls this in this JVM for each entry. */
  private static String readKey(byte[] key) {
    if (LOSS.get() != null) {
      Runnable loss = LOSS.getAndSet(null);
      if (loss != null) {
        loss.run();
      }
    }
    return new String(key, StandardCharsets.UTF_8);
  }

  private static void lose(Node node) {
    node.process().destroyForcibly();
    // Until its process has ended, the node may write new files.
    assertThat(node.process().onExit()).succeedsWithin(LocalNodes.GENEROUS);
    delete(node.directory());
  }

  private static void delete(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(file -> file.delete());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Map<String, Long> countWithReader() throws Exception {
    Path output = directory.resolve("counts.txt");
    Process program =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                "../reader/target/ringo-reader-0.4.0.jar",
                "../../examples/mapreduce/CountKeys.java",
                "events",
                data.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertThat(program.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(program.exitValue()).as(Files.readString(output)).isZero();
    return Files.readAllLines(output).stream()
        .map(line -> line.split(" "))
        .collect(Collectors.toMap(line -> line[1], line -> Long.valueOf(line[0])));
  }

  private static Map<String, Long> countWithDuckDb(String file) throws Exception {
    Map<String, Long> counts = new TreeMap<>();
    String query = "select key, count(*) from '" + file + "' group by key";
    try (Connection database = DriverManager.getConnection("jdbc:duckdb:");
        Statement statement = database.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        counts.put(rows.getString(1), rows.getLong(2));
      }
    }
    return counts;
  }
}
