package dev.ringo.journal;

import akka.actor.ClassicActorSystemProvider;
import akka.japi.pf.ReceiveBuilder;
import akka.persistence.SaveSnapshotFailure;
import akka.persistence.SelectedSnapshot;
import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotSelectionCriteria;
import akka.persistence.snapshot.japi.SnapshotStore;
import dev.ringo.format.file.Disk;
import dev.ringo.format.file.InfoFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.jdk.javaapi.OptionConverters;
import scala.runtime.BoxedUnit;

/**
 * The snapshot store for Akka Persistence with files beside the events: {@code
 * ringo.journal.snapshot}. A file {@code snapshot-SEQUENCE_NUMBER-MILLISECONDS} has one snapshot. A
 * damaged one is skipped for an older one, unless events after the older one are deleted.
 */
public final class FileSnapshots extends SnapshotStore {

  public static final String ID = "ringo.journal.snapshot";
  private static final Logger LOG = LoggerFactory.getLogger(FileSnapshots.class);
  static final String PREFIX = "snapshot-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d+)-(\\d+)");

  /** The files that are being written. */
  private static final Set<Path> IN_FLIGHT = ConcurrentHashMap.newKeySet();

  record Stored(Path file, long sequenceNumber, long timestamp) {

    static Optional<Stored> of(Path file) {
      Matcher matcher = NAME.matcher(file.getFileName().toString());
      return matcher.matches()
          ? Optional.of(
              new Stored(file, Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2))))
          : Optional.empty();
    }

    boolean matches(SnapshotSelectionCriteria criteria) {
      return sequenceNumber <= criteria.maxSequenceNr()
          && timestamp <= criteria.maxTimestamp()
          && sequenceNumber >= criteria.minSequenceNr()
          && timestamp >= criteria.minTimestamp();
    }
  }

  private final JournalFiles files = JournalFiles.get(context().system());
  private final EventConverter serialization = new EventConverter(context().system());
  private final FileExecutor tasks = FileExecutor.of(context().system());

  /** The last snapshot that could not be saved. */
  private Optional<SnapshotMetadata> failed = Optional.empty();

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return ReceiveBuilder.create()
        .match(SaveSnapshotFailure.class, failure -> failed = Optional.of(failure.metadata()))
        .build()
        .onMessage();
  }

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return tasks.run(() -> load(persistenceId, criteria));
  }

  private Optional<SelectedSnapshot> load(String persistenceId, SnapshotSelectionCriteria criteria)
      throws IOException {
    deleteTempFiles(persistenceId);
    IOException failure = null;
    for (Stored snapshot : stored(files.directoryOf(persistenceId))) {
      if (snapshot.matches(criteria)) {
        if (failure != null && snapshot.sequenceNumber() < deletedTo(persistenceId)) {
          break;
        }
        try {
          return Optional.of(read(persistenceId, snapshot));
        } catch (IOException e) {
          LOG.warn("a snapshot cannot be read: {}", e.toString());
          // The snapshot may be intact on a failing disk, so an I/O error takes precedence over
          // damage.
          failure = failure == null || failure instanceof LostEventsException ? e : failure;
        }
      }
    }
    if (failure != null) {
      // Without the snapshot, the events before it would be lost.
      throw failure;
    }
    return Optional.empty();
  }

  private long deletedTo(String persistenceId) throws IOException {
    DataFile events = files.of(persistenceId);
    events.recover();
    return events.deletedTo();
  }

  /** Deletes partial snapshots left by a process that exited while writing them. */
  private void deleteTempFiles(String persistenceId) throws IOException {
    Path directory = files.directoryOf(persistenceId);
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (DirectoryStream<Path> found =
        Files.newDirectoryStream(directory, PREFIX + "*" + Disk.TEMP_SUFFIX)) {
      for (Path file : found) {
        if (!IN_FLIGHT.contains(file)) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  /** Deletes the snapshots of a persistent actor that were taken before a sequence number. */
  public static CompletionStage<Void> deleteBefore(
      ClassicActorSystemProvider system, String persistenceId, long sequenceNumber) {
    Path directory = JournalFiles.get(system).directoryOf(persistenceId);
    return FileExecutor.of(system.classicSystem())
        .start(() -> delete(directory, stored -> stored.sequenceNumber() < sequenceNumber));
  }

  /** Returns the snapshots of a persistent actor, the newest first. */
  static List<Stored> stored(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    InfoFile.read(directory);
    try (Stream<Path> found = Files.list(directory)) {
      return found
          .map(Stored::of)
          .flatMap(Optional::stream)
          .sorted(
              Comparator.comparingLong(Stored::sequenceNumber)
                  .thenComparingLong(Stored::timestamp)
                  .reversed())
          .toList();
    }
  }

  /** Returns the sequence number of the newest intact snapshot in a directory; 0 for none. */
  static long newestIntact(Path directory, EventConverter events) throws IOException {
    for (Stored snapshot : stored(directory)) {
      try {
        SnapshotFile.read(snapshot.file(), events);
        return snapshot.sequenceNumber();
      } catch (IOException e) {
        if (!LostEventsException.isDamage(e)) {
          throw e;
        }
      }
    }
    return 0;
  }

  /** Checks the frames in the newest snapshot of a persistent actor. */
  public static FileCheck.Part check(ClassicActorSystemProvider system, String persistenceId)
      throws IOException {
    return check(JournalFiles.get(system).directoryOf(persistenceId));
  }

  /** Checks the frames in the newest snapshot in a directory. Needs no running journal. */
  public static FileCheck.Part check(Path directory) throws IOException {
    List<Stored> all = stored(directory);
    if (all.isEmpty()) {
      return FileCheck.Part.beyond(0);
    }
    try (FileChannel file = FileChannel.open(all.get(0).file(), StandardOpenOption.READ)) {
      FileCheck.Part part = FileCheck.part(file, 0, 0, file.size(), file.size(), false);
      List<FileCheck.Span> missingEnd = List.of(new FileCheck.Span(file.size(), file.size() + 1));
      return !part.damaged().isEmpty() || SnapshotFile.isComplete(all.get(0).file(), file)
          ? part
          : new FileCheck.Part(part.next(), true, missingEnd, List.of(), Optional.empty());
    } catch (NoSuchFileException e) {
      // A newer snapshot has replaced it.
      return FileCheck.Part.beyond(0);
    }
  }

  private SelectedSnapshot read(String persistenceId, Stored stored) throws IOException {
    SnapshotFile.Contents contents = SnapshotFile.read(stored.file(), serialization);
    return SelectedSnapshot.create(
        new SnapshotMetadata(
            persistenceId,
            stored.sequenceNumber(),
            stored.timestamp(),
            OptionConverters.toScala(contents.metadata())),
        contents.snapshot());
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    return FutureConverters.asScala(save(context().system(), metadata, () -> snapshot));
  }

  /**
   * Saves a snapshot in the background. Akka stashes an actor's commands during its own snapshots,
   * whereas the caller may persist more events once this has returned.
   *
   * @param metadata has the sequence number of the actor's last event, with none in flight
   * @param snapshot called on another thread
   */
  public static CompletionStage<Void> save(
      ClassicActorSystemProvider system, SnapshotMetadata metadata, Supplier<?> snapshot) {
    JournalFiles files = JournalFiles.get(system);
    EventConverter serialization = new EventConverter(system.classicSystem());
    DataFile events = files.of(metadata.persistenceId());
    Optional<RecoveryPoint> end = events.endAfter(metadata.sequenceNr());
    return FileExecutor.of(system.classicSystem())
        .start(
            () -> {
              write(files, serialization, metadata, snapshot.get());
              end.ifPresent(it -> files.committer().runLater(() -> events.saveRecoveryPoint(it)));
              return null;
            });
  }

  private static void write(
      JournalFiles files, EventConverter serialization, SnapshotMetadata metadata, Object snapshot)
      throws IOException {
    Path directory = files.directoryOf(metadata.persistenceId());
    if (!Files.isDirectory(directory)) {
      Disk.ensureDirectory(directory);
      InfoFile.write(directory, Map.of("persistenceId", metadata.persistenceId()));
      Disk.forceDirectory(files.root());
    }
    DataFile events = files.of(metadata.persistenceId());
    if (events.exists()) {
      // Recovery skips the events before the snapshot, so they must be durable first.
      files.force(events);
    }
    Path file = directory.resolve(PREFIX + metadata.sequenceNr() + "-" + metadata.timestamp());
    Path tempFile = file.resolveSibling(file.getFileName() + Disk.TEMP_SUFFIX);
    IN_FLIGHT.add(tempFile);
    try {
      Optional<Object> extraMetadata = OptionConverters.toJava(metadata.metadata());
      SnapshotFile.write(file, serialization, new SnapshotFile.Contents(extraMetadata, snapshot));
    } finally {
      IN_FLIGHT.remove(tempFile);
    }
  }

  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    // Akka immediately deletes a failed snapshot, and the request also matches an earlier snapshot
    // with the same sequence number.
    boolean hasFailed = failed.filter(metadata::equals).isPresent();
    failed = Optional.empty();
    return delete(
        metadata.persistenceId(),
        stored ->
            !hasFailed
                && stored.sequenceNumber() == metadata.sequenceNr()
                && (metadata.timestamp() == 0 || stored.timestamp() == metadata.timestamp()));
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    return delete(persistenceId, stored -> stored.matches(criteria));
  }

  private Future<Void> delete(String persistenceId, Predicate<Stored> filter) {
    return tasks.run(() -> delete(files.directoryOf(persistenceId), filter));
  }

  static Void delete(Path directory, Predicate<Stored> filter) throws IOException {
    List<Stored> all = stored(directory);
    for (Stored snapshot : all) {
      if (filter.test(snapshot)) {
        Files.deleteIfExists(snapshot.file());
      }
    }
    if (all.stream().allMatch(filter) && Files.isDirectory(directory)) {
      // No newer snapshot would supersede one that reappeared after a power loss.
      Disk.forceDirectory(directory);
    }
    return null;
  }
}
