package dev.ringo.journal;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.pattern.Patterns;
import akka.persistence.Persistence;
import akka.persistence.PersistentRepr;
import akka.persistence.SaveSnapshotFailure;
import akka.persistence.SaveSnapshotSuccess;
import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotProtocol.LoadSnapshot;
import akka.persistence.SnapshotProtocol.LoadSnapshotFailed;
import akka.persistence.SnapshotProtocol.LoadSnapshotResult;
import akka.persistence.SnapshotProtocol.SaveSnapshot;
import akka.persistence.SnapshotSelectionCriteria;
import akka.persistence.journal.Tagged;
import akka.serialization.SerializerWithStringManifest;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import dev.ringo.format.Frame;
import dev.ringo.format.file.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests snapshot files, including those left by a crash during a write. */
final class FileSnapshotsTest {

  private static final int PART = 100_000;

  /** The parts that the disk has space for. */
  private static final int CAPACITY = 50;

  /** A snapshot with a number of parts. */
  private record Parts(int count) {}

  /** A serializer that checks that each part is in the file before it creates the next one. */
  public static final class PartsSerializer extends SerializerWithStringManifest
      implements PartSerializer {

    @Override
    public int identifier() {
      return 99_001;
    }

    @Override
    public String manifest(Object object) {
      return "parts";
    }

    @Override
    public byte[] toBinary(Object object) {
      throw new IllegalStateException("it is to be written in parts");
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      throw new IllegalStateException("it is to be read in parts");
    }

    @Override
    public Optional<Iterator<byte[]>> parts(Object snapshot) {
      return Optional.of(
          IntStream.range(0, ((Parts) snapshot).count())
              .mapToObj(
                  i -> {
                    if (i == CAPACITY) {
                      throw new UncheckedIOException(new IOException("No space left on device"));
                    }
                    assertThat(bytesOfUnfinished()).isGreaterThan((long) i * PART);
                    byte[] part = new byte[PART];
                    part[0] = (byte) i;
                    return part;
                  })
              .iterator());
    }

    @Override
    public Object join(Iterator<byte[]> parts, String manifest) {
      int count = 0;
      for (; parts.hasNext(); count++) {
        assertThat(parts.next()).hasSize(PART).startsWith(count);
      }
      return new Parts(count);
    }
  }

  private static ActorSystem system;

  private ActorRef store;

  @BeforeEach
  void start() {
    system =
        ActorSystem.create(
            "snapshots",
            ConfigFactory.parseMap(
                    Map.of(
                        "akka.actor.serializers.parts",
                        PartsSerializer.class.getName(),
                        "akka.actor.serialization-bindings",
                        Map.of("\"" + Parts.class.getName() + "\"", "parts")))
                .withFallback(TckConfig.inNewDirectory()));
    store = Persistence.get(system).snapshotStoreFor(FileSnapshots.ID, ConfigFactory.empty());
  }

  @AfterEach
  void stop() {
    TestKit.shutdownActorSystem(system);
  }

  private static Path directory() {
    return FileJournal.directory(system).resolve(DirectoryName.of(WrittenEvents.ID));
  }

  private static long bytesOfUnfinished() {
    try (Stream<Path> files = Files.list(directory())) {
      return files
          .filter(file -> file.toString().endsWith(Disk.TEMP_SUFFIX))
          .mapToLong(file -> file.toFile().length())
          .sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Object ask(Object message) throws Exception {
    return Patterns.ask(store, message, Duration.ofSeconds(60))
        .toCompletableFuture()
        .get(60, TimeUnit.SECONDS);
  }

  private void save(long sequenceNumber, Object snapshot) throws Exception {
    SnapshotMetadata metadata = new SnapshotMetadata(WrittenEvents.ID, sequenceNumber, 1);
    assertThat(ask(new SaveSnapshot(metadata, snapshot))).isInstanceOf(SaveSnapshotSuccess.class);
  }

  private Object load() throws Exception {
    return ask(
        new LoadSnapshot(WrittenEvents.ID, SnapshotSelectionCriteria.latest(), Long.MAX_VALUE));
  }

  private Object loaded() throws Exception {
    return ((LoadSnapshotResult) load()).snapshot().get().snapshot();
  }

  private static Path fileOf(long sequenceNumber) throws IOException {
    try (Stream<Path> files = Files.list(directory())) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("snapshot-" + sequenceNumber))
          .findFirst()
          .orElseThrow();
    }
  }

  private static void damage(long sequenceNumber) throws IOException {
    Path file = fileOf(sequenceNumber);
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 6] ^= 1;
    Files.write(file, bytes);
  }

  @Test
  void aMultipartSnapshotIsStreamed() throws Exception {
    save(1, new Parts(40));
    assertThat(loaded()).isEqualTo(new Parts(40));
  }

  /** Akka deletes a snapshot that failed, by its sequence number alone. */
  @Test
  void aFailedSnapshotLeavesTheEarlierOneOfItsSequenceNumber() throws Exception {
    save(1, "one");
    SnapshotMetadata again = new SnapshotMetadata(WrittenEvents.ID, 1, 0);
    assertThat(ask(new SaveSnapshot(again, new Parts(CAPACITY + 1))))
        .isInstanceOf(SaveSnapshotFailure.class);
    // A deletion would have begun before this snapshot.
    save(0, new Parts(CAPACITY));
    assertThat(loaded()).isEqualTo("one");
  }

  @Test
  void anEventWithTagsIsStoredWithoutThem() throws Exception {
    EventConverter converter = new EventConverter(system);
    PersistentRepr event =
        PersistentRepr.apply(
            new Tagged("x", Set.of("tag")),
            1,
            WrittenEvents.ID,
            "",
            false,
            ActorRef.noSender(),
            "writer");
    assertThat(converter.read(converter.encode(event, 0).trailer().event())).isEqualTo("x");
  }

  @Test
  void aTruncatedMultipartSnapshotIsDamaged() throws Exception {
    save(1, new Parts(3));
    Path file = fileOf(1);
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length - Frame.OVERHEAD));
    assertThat(((LoadSnapshotFailed) load()).cause()).isInstanceOf(LostEventsException.class);
  }

  /** Its parts would take the space that other writes need. */
  @Test
  void aFullDiskLeavesNoPartialSnapshot() throws Exception {
    SnapshotMetadata metadata = new SnapshotMetadata(WrittenEvents.ID, 1, 1);
    assertThat(ask(new SaveSnapshot(metadata, new Parts(CAPACITY + 1))))
        .isInstanceOf(SaveSnapshotFailure.class);
    assertThat(bytesOfUnfinished()).isZero();
  }

  /** Otherwise the events between the two snapshots would be missing unnoticed. */
  @Test
  void anOlderOneIsTakenOnlyIfTheEventsAfterItAreThere() throws Exception {
    JournalFiles files = JournalFiles.get(system);
    WrittenEvents.write(files, new Random(1), 9);
    save(4, "four");
    save(8, "eight");
    damage(8);
    assertThat(loaded()).isEqualTo("four");
    FileJournal.deleteUpTo(system, WrittenEvents.ID, 8).toCompletableFuture().join();
    assertThat(((LoadSnapshotFailed) load()).cause()).isInstanceOf(LostEventsException.class);
  }

  @Test
  void partialSnapshotsAreDeleted() throws Exception {
    save(1, "one");
    Files.write(directory().resolve("snapshot-2-1" + Disk.TEMP_SUFFIX), new byte[100]);
    assertThat(loaded()).isEqualTo("one");
    assertThat(bytesOfUnfinished()).isZero();
  }

  @Test
  void onlyTheDeletionOfTheLastSnapshotIsSynced() throws Exception {
    save(1, "one");
    save(2, "two");
    Path recorded = directory().resolveSibling("syncs.jfr");
    try (Recording syncs = new Recording()) {
      syncs.enable("jdk.FileForce").withoutThreshold();
      syncs.start();
      FileSnapshots.deleteBefore(system, WrittenEvents.ID, 2).toCompletableFuture().join();
      FileSnapshots.deleteBefore(system, WrittenEvents.ID, 3).toCompletableFuture().join();
      syncs.dump(recorded);
    }
    assertThat(RecordingFile.readAllEvents(recorded))
        .extracting(sync -> sync.getString("path"))
        .containsOnlyOnce(directory().toString());
  }

  @Test
  void onlyTheDirectoryOfDeletedEventsIsDeletedAndItsActorBeginsAgain() throws Exception {
    JournalFiles files = JournalFiles.get(system);
    WrittenEvents.write(files, new Random(1), 9);
    FileJournal.deleteUpTo(system, WrittenEvents.ID, 8).toCompletableFuture().join();
    FileJournal.deleteEmpty(system, WrittenEvents.ID).toCompletableFuture().join();
    assertThat(FileJournal.persistenceIds(system)).containsExactly(WrittenEvents.ID);

    FileJournal.deleteUpTo(system, WrittenEvents.ID, 9).toCompletableFuture().join();
    FileJournal.deleteEmpty(system, WrittenEvents.ID).toCompletableFuture().join();
    assertThat(directory()).doesNotExist();
    WrittenEvents.write(files, new Random(1), 2);
    assertThat(files.of(WrittenEvents.ID).highest()).isEqualTo(2);
  }

  @Test
  void allEventsCanBeDeletedAfterTheirDirectoryWasRemoved() throws Exception {
    JournalFiles files = JournalFiles.get(system);
    WrittenEvents.write(files, new Random(1), 9);
    files.committer().run(files.of(WrittenEvents.ID)::close).join();
    Files.move(directory(), directory().resolveSibling("removed"));

    FileJournal.deleteUpTo(system, WrittenEvents.ID, Long.MAX_VALUE).toCompletableFuture().join();
    FileJournal.deleteEmpty(system, WrittenEvents.ID).toCompletableFuture().join();

    assertThat(directory()).doesNotExist();
    assertThat(FileJournal.writeFailure(system)).isEmpty();
  }

  /** The entries that it brings may have been erased since they were fetched. */
  @Test
  void aRepairThatBecomesObsoleteWhileQueuedIsNotWritten() throws Exception {
    JournalFiles files = JournalFiles.get(system);
    WrittenEvents.write(files, new Random(1), 2);
    DataFile file = files.of(WrittenEvents.ID);
    byte[] whole = Files.readAllBytes(file.path());
    byte[] damaged = whole.clone();
    damaged[DataFile.HEADER_BYTES - 5] ^= 1;
    Files.write(file.path(), damaged);
    Patch patch =
        new Patch(
            file.id(),
            0,
            Arrays.copyOf(damaged, DataFile.HEADER_BYTES),
            Arrays.copyOf(whole, DataFile.HEADER_BYTES));
    assertThat(FileJournal.repair(system, WrittenEvents.ID, patch, () -> false))
        .failsWithin(Duration.ofMinutes(1));
    assertThat(file.path()).hasBinaryContent(damaged);
    FileJournal.repair(system, WrittenEvents.ID, patch, () -> true).toCompletableFuture().join();
    assertThat(file.path()).hasBinaryContent(whole);
  }
}
