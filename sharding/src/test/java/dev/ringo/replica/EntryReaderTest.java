package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.ValueDigest;
import dev.ringo.format.file.EntryReader;
import dev.ringo.format.file.EntryReader.Entry;
import dev.ringo.journal.FileJournal;
import dev.ringo.replica.store.NodeStore;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads of directories to which a journal writes meanwhile. Each test has its own domain. */
final class EntryReaderTest {

  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int READINGS = 100;

  @TempDir private static Path directory;

  @AutoClose("shutdownTestKit")
  private static ActorTestKit system;

  private final List<String> damage = new ArrayList<>();

  @BeforeAll
  static void start() {
    system = ReplicaOnDisk.systemOn(directory);
  }

  private List<String> read(String domain) throws IOException {
    damage.clear();
    List<String> entries = new ArrayList<>();
    try (EntryReader reader = EntryReader.ofDomain(directory, DomainName.of(domain), damage::add)) {
      while (reader.next()) {
        Entry entry = reader.entry();
        assertThat(entry.key()).isEqualTo(entry.value());
        assertThat(entry.time()).isEqualTo(1_000);
        entries.add(text(entry) + "@" + entry.chunk() + ":" + entry.index());
      }
      assertThat(reader.damageCount()).isEqualTo(damage.size());
    }
    return entries;
  }

  private static String text(Entry entry) {
    return new String(entry.value(), StandardCharsets.ISO_8859_1);
  }

  /** Changes a byte near the n-th occurrence of a text, counted from 0. */
  private static void damage(WrittenChunk chunk, String text, int occurrence, int offset)
      throws IOException {
    Path data = chunk.in(directory).resolve("data");
    byte[] bytes = Files.readAllBytes(data);
    String all = new String(bytes, StandardCharsets.ISO_8859_1);
    int at = all.indexOf(text);
    for (int i = 0; i < occurrence; i++) {
      at = all.indexOf(text, at + 1);
    }
    bytes[at + offset] ^= 1;
    Files.write(data, bytes);
  }

  @Test
  void theChunksOfADomainAreReadInTheirOrderAlsoIfANodeHasOnlySome() throws IOException {
    WrittenChunk.create(system, "chunks", 11).append(0, "d");
    WrittenChunk.create(system, "chunks", 2).append(0, "b", "c");
    WrittenChunk.create(system, "another", 1).append(0, "x");
    WrittenChunk.create(system, "chunks", 0).append(0, "a");

    assertThat(read("chunks")).containsExactly("a@0:1", "b@2:1", "c@2:2", "d@11:1");
    assertThatThrownBy(() -> read("none")).isInstanceOf(NoSuchFileException.class);
    assertThat(damage).isEmpty();
  }

  @Test
  void entriesThatWereTruncatedAreLeftOut() throws IOException {
    WrittenChunk chunk = WrittenChunk.create(system, "cut", 0);
    chunk.append(0, "a", "b", "never committed", "nor this");
    chunk.append(2, "c");
    chunk.append(3, "nor that");
    chunk.append(3, "d");

    assertThat(read("cut")).containsExactly("a@0:1", "b@0:2", "c@0:3", "d@0:4");
    assertThat(damage).isEmpty();
  }

  @Test
  void aDroppedReplicaHasNoEntriesAndTheNextOneHasItsOwn() throws IOException {
    WrittenChunk dropped = WrittenChunk.create(system, "dropped", 0);
    dropped.append(0, "a", "b");
    erase(dropped);
    assertThat(read("dropped")).isEmpty();

    WrittenChunk.create(system, "dropped", 0).append(0, "c");
    assertThat(read("dropped")).containsExactly("c@0:1");
  }

  @Test
  void aReplicaThatVanishesIsReportedAndTheLaterOnesAreRead() throws IOException {
    WrittenChunk moved = WrittenChunk.create(system, "moved", 0);
    moved.append(0, "a");
    WrittenChunk emptied = WrittenChunk.create(system, "moved", 1);
    emptied.append(0, "a");
    WrittenChunk.create(system, "moved", 2).append(0, "b");
    try (EntryReader reader =
        EntryReader.ofDomain(directory, DomainName.of("moved"), damage::add)) {
      erase(emptied);
      Files.delete(moved.in(directory).resolve("data"));
      assertThat(reader.next()).isTrue();
      assertThat(text(reader.entry())).isEqualTo("b");
    }
    assertThat(damage).hasSize(2).allMatch(it -> it.endsWith("moved or removed during the read"));
  }

  @Test
  void theValuesOfAReplicaAreOnlyKnownIfItsLastEventIsComplete() throws IOException {
    WrittenChunk chunk = WrittenChunk.create(system, "values", 0);
    BlobRef first = value(1);
    BlobRef second = value(2);
    chunk.append(0, first);
    chunk.append(1, second);
    Path replica = chunk.in(directory);
    assertThat(EntryReader.blobNamesOf(replica))
        .containsExactlyInAnyOrder(first.name(), second.name());

    byte[] whole = Files.readAllBytes(replica.resolve("data"));
    byte[] damaged = whole.clone();
    damaged[whole.length - 9] ^= 1;
    for (byte[] data : List.of(damaged, Arrays.copyOf(whole, whole.length - 1))) {
      Files.write(replica.resolve("data"), data);
      assertThatThrownBy(() -> EntryReader.blobNamesOf(replica))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("incomplete or damaged event");
    }
    Files.write(replica.resolve("data"), whole);
    assertThat(EntryReader.blobNamesOf(replica)).hasSize(2);
  }

  private static BlobRef value(int length) {
    ValueDigest digest = new ValueDigest();
    digest.add(ByteBuffer.allocate(length));
    return digest.describe(EntryId.at(1_000));
  }

  private static void erase(WrittenChunk chunk) {
    String id = chunk.in(directory).getFileName().toString();
    NodeStore store = new NodeStore(NodeId.random(), 1, Optional.empty());
    store.erase(system.system(), id, false).toCompletableFuture().join();
  }

  @Test
  void damageIsSkippedAndReported() throws IOException {
    WrittenChunk chunk = WrittenChunk.create(system, "damaged", 0);
    chunk.append(0, "the first", "the second", "the third");
    String inside = new String(WrittenChunk.frame("inside"), StandardCharsets.ISO_8859_1);
    chunk.append(3, "the fourth " + inside, "the fifth", "cut off later");
    chunk.append(5, "the last");

    damage(chunk, "the second", 1, 0);
    assertThat(read("damaged"))
        .hasSize(5)
        .startsWith("the first@0:1", "the third@0:3")
        .endsWith("the fifth@0:5", "the last@0:6");
    assertThat(damage).hasSize(2);
    assertThat(damage.get(1)).contains("damaged chunk 0", "entry 2: key or value CRC mismatch");

    // The header, which holds the lengths, is damaged. Bytes in the value that look like an entry
    // must be ignored.
    damage(chunk, "the fourth", 0, -5);
    assertThat(read("damaged"))
        .containsExactly("the first@0:1", "the third@0:3", "the fifth@0:5", "the last@0:6");
    assertThat(damage).anyMatch(what -> what.contains("entry 4: "));
  }

  @Test
  void erasingTheDamageOfAQuarantinedFileKeepsAllReadableEntries() throws IOException {
    WrittenChunk chunk = WrittenChunk.create(system, "twice", 0);
    String inside = new String(WrittenChunk.frame("secret"), StandardCharsets.ISO_8859_1);
    chunk.append(0, "a", "bad header " + inside, "b", "bad key", "c");
    damage(chunk, "bad header", 0, -5);
    damage(chunk, "bad key", 0, 0);
    assertThat(read("twice")).containsExactly("a@0:1", "b@0:3", "c@0:5");

    for (int pass = 0; pass < 2; pass++) {
      FileJournal.eraseQuarantined(chunk.in(directory), frame -> false, ranges -> {});
      assertThat(read("twice")).containsExactly("a@0:1", "b@0:3", "c@0:5");
      assertThat(chunk.in(directory).resolve("data"))
          .content(StandardCharsets.ISO_8859_1)
          .doesNotContain("secret", "bad ");
    }
  }

  @Test
  void entriesAreOmittedUntilTheyAreOnDisk() throws Exception {
    WrittenChunk chunk = WrittenChunk.create(system, "growing", 0);
    AtomicInteger readings = new AtomicInteger();
    Thread writer =
        new Thread(
            () -> {
              for (int i = 1; readings.get() < READINGS; i += 2) {
                chunk.append(i - 1, "value " + i, "value " + (i + 1));
              }
            });
    writer.start();
    int seen = 0;
    for (; readings.get() < READINGS; readings.incrementAndGet()) {
      List<String> entries = read("growing");
      assertThat(entries).hasSizeGreaterThanOrEqualTo(seen);
      seen = entries.size();
      assertThat(seen % 2).isZero();
      assertThat(entries)
          .isEqualTo(
              IntStream.rangeClosed(1, seen).mapToObj(i -> "value " + i + "@0:" + i).toList());
      assertThat(damage).isEmpty();
    }
    writer.join(LIMIT.toMillis());
    assertThat(read("growing")).hasSizeGreaterThanOrEqualTo(seen).isNotEmpty();
  }
}
