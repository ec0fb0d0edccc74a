package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import dev.ringo.cluster.ClusterView;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.ExternalValue;
import dev.ringo.journal.FileCheck.Span;
import dev.ringo.journal.FileCheck;
import dev.ringo.journal.FileJournal;
import dev.ringo.journal.Patch;
import dev.ringo.replica.LocalValues;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.replica.Replica;
import dev.ringo.replica.StoreHealth;
import dev.ringo.replica.TreeRoot;
import dev.ringo.replica.ValueHost;
import dev.ringo.replication.Batch;
import dev.ringo.ring.ChunkId;
import dev.ringo.storage.log.LeafHashes;
import dev.ringo.storage.log.StoredLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scrub of one copy: reads all of it, at a limited speed, and compares it with the other
 * copies. Blocks its thread.
 *
 * <pre>
 *   frames of the file ──> entries of the log ──> values ──> compare with each other copy
 * </pre>
 */
final class CopyScrub {

  private static final Logger LOG = LoggerFactory.getLogger(CopyScrub.class);

  /** The pause after each part of the file; ten parts have the bytes allowed for a second. */
  private static final Duration STEP = Duration.ofMillis(100);

  private static final int STEPS_A_SECOND = 10;
  private static final long MOST_REST_MILLIS = 60_000;

  /** The time that the scrub waits for the check of a value. */
  private static final int CHECK_MINUTES = 2;

  /** The time limit of a check: the value may have to come from another node. */
  private static final Duration LONGEST_CHECK = Duration.ofHours(1);

  /** The number of damaged parts to remember. The next scrub finds further ones. */
  private static final int MAX_SPANS = 1000;

  /**
   * The resources that the scrubs of a node share.
   *
   * @param values the values in separate files
   * @param bytes read since the start
   * @param read receives the copies that were read completely
   * @param onChecked receives the result of each check of a value, which may be late
   */
  record Resources(
      ActorSystem<?> system,
      Map<ChunkId, PublishedCopy> published,
      Optional<LocalValues> values,
      long bytesPerSecond,
      LongAdder bytes,
      Map<ChunkId, Scrubber.Read> read,
      Consumer<ValueHost.Checked> onChecked) {}

  enum Result {
    DONE,
    FAILED,
    POSTPONED
  }

  private final ActorSystem<?> system;
  private final PublishedCopy copy;
  private final ChunkId chunk;
  private final Resources resources;
  private final StoreHealth health;
  private final LeafHashes leaves = new LeafHashes();
  private final List<Span> damaged = new ArrayList<>();

  /** Values in separate files that were found and are not checked yet. */
  private final Deque<ExternalValue> values = new ArrayDeque<>();

  private long place;
  private boolean isFileRead;

  /** The last failure of the disk to read a part of the file; null if there was none. */
  private IOException failure;

  CopyScrub(PublishedCopy copy, Resources resources) {
    this.system = resources.system();
    this.copy = copy;
    this.chunk = copy.info().id();
    this.resources = resources;
    this.health = StoreHealth.get(system);
  }

  Result run() {
    try {
      Optional<PublishedCopy> now = current();
      while (now.isPresent() && readOn(now.get())) {
        now = current();
      }
      if (now.isEmpty()) {
        return Result.POSTPONED;
      }
      compare(now.get());
      if (failure != null) {
        throw failure;
      }
      return Result.DONE;
    } catch (IOException | RuntimeException e) {
      LOG.error("Parts of the file of {} cannot be read: {}", this, e.toString());
      return Result.FAILED;
    }
  }

  /** Returns the copy as it is now; empty if it was dropped, is reloading, or the node stops. */
  private Optional<PublishedCopy> current() {
    boolean isEnded = system.whenTerminated().isCompleted();
    return Optional.ofNullable(resources.published().get(chunk))
        .filter(now -> now.replica().equals(copy.replica()) && !isEnded);
  }

  /** Reads the next part, and pauses; returns false if everything was read. */
  private boolean readOn(PublishedCopy now) throws IOException {
    int share = (int) Math.min(Integer.MAX_VALUE, resources.bytesPerSecond() / STEPS_A_SECOND);
    long last = Math.min(copy.log().last(), now.log().last());
    Duration rest = STEP;
    if (!isFileRead) {
      readFile(now, share);
    } else if (leaves.next() <= last) {
      resources.bytes().add(leaves.read(now.stored(), last, share, this::lookForValues));
    } else if (!values.isEmpty() && resources.values().isPresent()) {
      rest = check(values.remove(), resources.values().get().host());
    } else {
      return false;
    }
    LockSupport.parkNanos(rest.toNanos());
    return true;
  }

  private void readFile(PublishedCopy now, int bytes) throws IOException {
    String id = Replica.persistenceIdOf(chunk).id();
    FileCheck.Part part = FileCheck.part(system, id, place, bytes);
    part.patches().forEach(patch -> mend(system, toString(), id, patch));
    part.damaged().stream().limit(MAX_SPANS - damaged.size()).forEach(damaged::add);
    failure = part.failure().orElse(failure);
    resources.bytes().add(part.next() - place);
    place = part.next();
    isFileRead = part.end();
    if (isFileRead) {
      checkIndex(now.stored());
    }
  }

  /** Repairs a frame that is not user data, and has one wrong byte, which is known. */
  static void mend(ActorSystem<?> system, String file, String persistenceId, Patch patch) {
    FileJournal.mend(system, persistenceId, patch, () -> true)
        .thenRun(
            () -> {
              StoreHealth.get(system).mended();
              LOG.info("repaired a frame in {}", file);
            });
  }

  /** Checks the index of the keys: a get cannot notice that it lacks an entry. */
  private void checkIndex(StoredLog log) {
    try {
      log.checkIndex();
    } catch (DamagedEntryException e) {
      LOG.debug("{}: {}", this, e.getMessage());
    }
  }

  private void lookForValues(Batch batch) {
    for (EntryScan scan = new EntryScan(batch.bytes(), 0); scan.next(); ) {
      scan.externalValue().ifPresent(values::add);
    }
  }

  /** Lets the host check a value, and repair it if necessary; returns the pause to make then. */
  private Duration check(ExternalValue value, ActorRef<ValueHost.Command> host) {
    CompletionStage<ValueHost.Checked> answer =
        AskPattern.ask(
            host,
            replyTo -> new ValueHost.Check(chunk, value, replyTo),
            LONGEST_CHECK,
            system.scheduler());
    answer.thenAccept(resources.onChecked());
    boolean isBusy =
        answer
            .thenApply(checked -> checked.state() == ValueHost.State.BUSY)
            .toCompletableFuture()
            .completeOnTimeout(false, CHECK_MINUTES, TimeUnit.MINUTES)
            .join();
    if (isBusy) {
      // The value is checked again after the others.
      values.add(value);
      return STEP;
    }
    resources.bytes().add(value.length());
    // The time that the speed limit gives to reading so many bytes.
    long millis = 1000 * value.length() / resources.bytesPerSecond();
    return Duration.ofMillis(Math.min(millis, MOST_REST_MILLIS));
  }

  private void compare(PublishedCopy now) {
    // The hashes stay in memory until the next scrub.
    leaves.end();
    resources.read().put(chunk, new Scrubber.Read(copy.replica(), leaves, damaged));
    long last = leaves.next() - 1;
    if (last > 0) {
      leaves
          .tree(now.stored(), last)
          .flatMap(tree -> tree.root().stream().findFirst())
          .map(HexFormat.of()::formatHex)
          .ifPresent(
              root -> health.read(chunk, new TreeRoot(Instant.now().getEpochSecond(), last, root)));
    }
    CopyComparison comparison =
        new CopyComparison(chunk, leaves, resources.published(), ClusterView.get(system), health);
    copy.copies().members().stream()
        .filter(other -> !other.equals(copy.replica()))
        .forEach(comparison::with);
  }

  @Override
  public String toString() {
    return "the replica of " + copy.info().domain() + " chunk " + copy.info().number();
  }
}
