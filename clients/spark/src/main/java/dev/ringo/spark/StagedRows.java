package dev.ringo.spark;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.httpclient.Domain;
import dev.ringo.httpclient.Domain.Item;
import dev.ringo.httpclient.Failure;
import dev.ringo.httpclient.Metadata;
import dev.ringo.httpclient.PutOptions;
import dev.ringo.httpclient.PutResult;
import dev.ringo.httpclient.PutResult.NotStored;
import dev.ringo.httpclient.PutResult.Unknown;
import dev.ringo.spark.TaskWriters.Duplicates;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.connector.write.DataWriter;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructType;

/**
 * Stages a task's rows in a file until it commits, and then puts them.
 *
 * <p>Each attempt at a task puts the same rows with the same idempotency keys, so they are stored
 * once. The keys are digests of the rows, as Spark may give them in another order. Identical rows
 * are numbered. Once the keys may have expired, a repeated task reads the domain instead.
 */
final class StagedRows implements DataWriter<InternalRow> {

  /** Exceeds the ten minutes after which nodes have capacity for more idempotency keys. */
  private static final Duration TIMEOUT = Duration.ofMinutes(11);

  private static final Duration BACKOFF = Duration.ofSeconds(1);
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);
  private static final int BATCH_ROWS = 500;
  private static final int BATCH_BYTES = 1 << 20;
  private static final int DIGEST_BYTES = 18;

  private record Row(Item<byte[], byte[]> item, String digest, int number) {

    String idempotencyKey() {
      return digest + number;
    }
  }

  private enum Done implements WriterCommitMessage {
    INSTANCE
  }

  private final Domain<byte[], byte[]> domain;
  private final StructType columns;
  private final TaskWriters write;
  private final byte[] scope;
  private final boolean hasMetadata;

  /** The indexes of the columns, in the order in which the file has them. */
  private final int[] staged;

  private final Path file;
  private final DataOutputStream out;
  private final Map<String, Integer> equalRows = new HashMap<>();

  /** How often the domain has each row of the task, by digest; empty until it is needed. */
  private final Map<String, Integer> storedRows = new HashMap<>();

  private long rows;

  /**
   * Opens the file.
   *
   * @param scope names the query and the batch
   */
  StagedRows(TaskWriters write, String scope) {
    this.write = write;
    this.domain = write.gateways().open();
    this.columns = write.columns();
    this.scope = scope.getBytes(UTF_8);
    List<String> names = List.of(columns.fieldNames());
    this.hasMetadata = names.contains("metadata");
    this.staged =
        Stream.of("key", "value", "metadata")
            .filter(names::contains)
            .mapToInt(names::indexOf)
            .toArray();
    try {
      file = Files.createTempFile("ringo-spark", null);
      out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void write(InternalRow row) throws IOException {
    for (int column : staged) {
      if (row.isNullAt(column)) {
        throw new IOException("the column " + columns.fieldNames()[column] + " must not be null");
      }
      byte[] bytes =
          columns.apply(column).dataType() instanceof StringType
              ? row.getUTF8String(column).getBytes()
              : row.getBinary(column);
      out.writeInt(bytes.length);
      out.write(bytes);
    }
    rows++;
  }

  @Override
  public WriterCommitMessage commit() throws IOException {
    out.close();
    try (DataInputStream in = openFile()) {
      List<Row> batch = new ArrayList<>();
      long bytes = 0;
      for (long row = 0; row < rows; row++) {
        Item<byte[], byte[]> item = readItem(in);
        bytes += item.value().length;
        if (batch.size() == BATCH_ROWS || bytes > BATCH_BYTES) {
          put(batch);
          batch.clear();
          bytes = item.value().length;
        }
        String digest = digest(item);
        batch.add(new Row(item, digest, equalRows.merge(digest, 1, Integer::sum)));
      }
      put(batch);
    }
    return Done.INSTANCE;
  }

  private DataInputStream openFile() throws IOException {
    return new DataInputStream(new BufferedInputStream(Files.newInputStream(file)));
  }

  /** Returns the rows to put. In a late repetition, applies the policy to those that are stored. */
  private List<Row> withoutDuplicates(List<Row> batch) throws IOException {
    if (write.duplicates() == Duplicates.STORE || !write.first().isRepeatedLate()) {
      return batch;
    }
    if (storedRows.isEmpty()) {
      countStoredRows();
    }
    List<Row> missing =
        batch.stream().filter(row -> row.number() > storedRows.get(row.digest())).toList();
    if (missing.size() < batch.size() && write.duplicates() == Duplicates.FAIL) {
      throw new IOException(
          "the domain already has rows of this task, and its first attempt was too long ago to tell"
              + " whether it stored them: set the option duplicates to skip to omit such rows, or"
              + " to store to add them again");
    }
    return missing;
  }

  private void countStoredRows() throws IOException {
    try (DataInputStream in = openFile()) {
      for (long row = 0; row < rows; row++) {
        storedRows.put(digest(readItem(in)), 0);
      }
    }
    Instant since = write.first().time().minus(MAX_CLOCK_SKEW);
    try (Stream<Domain.Entry<byte[], byte[]>> entries = domain.since(since).entries()) {
      entries.forEach(
          entry -> storedRows.computeIfPresent(digest(itemOf(entry)), (row, count) -> count + 1));
    }
  }

  private static Item<byte[], byte[]> itemOf(Domain.Entry<byte[], byte[]> entry) {
    return new Item<>(entry.key(), entry.value(), entry.metadata());
  }

  private Item<byte[], byte[]> readItem(DataInputStream in) throws IOException {
    return new Item<>(
        read(in),
        read(in),
        hasMetadata ? Metadata.fromJson(new String(read(in), UTF_8)) : Metadata.NONE);
  }

  private static byte[] read(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return bytes;
  }

  private String digest(Item<byte[], byte[]> item) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (byte[] part : List.of(scope, item.key(), item.value())) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).flip());
        digest.update(part);
      }
      if (!item.metadata().isEmpty()) {
        digest.update(item.metadata().toJson().getBytes(UTF_8));
      }
      byte[] begin = Arrays.copyOf(digest.digest(), DIGEST_BYTES);
      return Base64.getEncoder().encodeToString(begin);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Puts rows until all are stored. */
  private void put(List<Row> batch) throws IOException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    List<Row> left = batch;
    boolean areKeysUnused = !write.first().isRepeated();
    while (!left.isEmpty()) {
      List<Row> open = new ArrayList<>();
      left = withoutDuplicates(left);
      long sent = System.nanoTime();
      List<PutResult> results = results(areKeysUnused ? domain.withUnusedKeys() : domain, left);
      if (results.stream().anyMatch(Unknown.class::isInstance)) {
        areKeysUnused = false;
        end = Math.min(end, sent + FirstAttempt.DEDUPLICATION_WINDOW.toNanos());
      }
      for (int i = 0; i < results.size(); i++) {
        Optional<Failure> failure = failure(results.get(i));
        if (failure.isPresent()) {
          if (!failure.get().isRetryable() || System.nanoTime() > end) {
            throw new IOException("a row is not stored: " + failure.get().message());
          }
          open.add(left.get(i));
        }
      }
      left = open;
      backOff(left);
    }
  }

  private static List<PutResult> results(Domain<byte[], byte[]> domain, List<Row> left) {
    // A value that is too large for a batch is put on its own.
    if (left.size() == 1) {
      Row row = left.get(0);
      PutOptions options =
          PutOptions.DEFAULT
              .withMetadata(row.item().metadata())
              .withIdempotencyKey(row.idempotencyKey());
      return List.of(domain.put(row.item().key(), row.item().value(), options));
    }
    return domain.putAll(
        left.stream().map(Row::item).toList(), left.stream().map(Row::idempotencyKey).toList());
  }

  private static Optional<Failure> failure(PutResult result) {
    if (result instanceof NotStored not) {
      return Optional.of(not.failure());
    }
    return result instanceof Unknown unknown ? Optional.of(unknown.failure()) : Optional.empty();
  }

  private static void backOff(List<Row> left) throws IOException {
    try {
      TimeUnit.MILLISECONDS.sleep(left.isEmpty() ? 0 : BACKOFF.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("Spark interrupted the task", e);
    }
  }

  @Override
  public void abort() {}

  @Override
  public void close() throws IOException {
    out.close();
    Files.deleteIfExists(file);
  }
}
