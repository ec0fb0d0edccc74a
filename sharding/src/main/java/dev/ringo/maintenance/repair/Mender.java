package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import dev.ringo.cluster.ClusterView;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Frame;
import dev.ringo.journal.EntryFile;
import dev.ringo.journal.FileJournal;
import dev.ringo.journal.FileSnapshots;
import dev.ringo.journal.Patch;
import dev.ringo.replica.ErasedKeys;
import dev.ringo.replica.LocalCopies;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.replica.Replica;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replica.StoreHealth;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.storage.log.Damage;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The repair of damaged places in the files of a node's copies, one by one: fetches the entries
 * from other copies, and has the journal write them over the damage. Blocks its thread.
 *
 * <pre>
 *   damage known ──> fetch from another copy ──> do the entries fit? ──> overwrite ──> check
 *                     '── no copy has them: retry later
 * </pre>
 *
 * <p>An entry of the same epoch at the same index has the same bytes in every copy. Entries whose
 * places are unknown are repaired together, as a gap, and then the copy is reloaded.
 */
final class Mender {

  private static final Logger LOG = LoggerFactory.getLogger(Mender.class);

  /** The pause after which a failed repair is logged: a node that starts is back by then. */
  private static final Duration WARN_AT_PAUSE = Duration.ofSeconds(8);

  private static final int MOST_WARNINGS = 10;

  /** The timeout of a write: the disk may be slow, or the journal may end with its actor system. */
  private static final int WRITE_SECONDS = 60;

  private final ActorSystem<?> system;
  private final ClusterView view;
  private final Map<ChunkId, PublishedCopy> published;
  private final ActorRef<ReplicaHost.Command> host;
  private final StoreHealth health;
  private final ErasedKeys erased;
  private final Map<ChunkId, MendingRound> rounds = new HashMap<>();

  /** Copies in which an erasure may have passed over a damaged entry that is mended now. */
  private final Set<ChunkId> erasedByMending = new HashSet<>();

  Mender(
      ActorSystem<?> system,
      Map<ChunkId, PublishedCopy> published,
      ActorRef<ReplicaHost.Command> host) {
    this.system = system;
    this.view = ClusterView.get(system);
    this.health = StoreHealth.get(system);
    this.erased = ErasedKeys.get(system);
    this.published = published;
    this.host = host;
  }

  /** Repairs all that can be repaired now. Must be called periodically, by one thread at a time. */
  void mend() {
    rounds.keySet().retainAll(published.keySet());
    health.unreadable().stream().filter(chunk -> damaged(chunk).isEmpty()).forEach(health::intact);
    for (ChunkId chunk : published.keySet()) {
      Optional<PublishedCopy> copy = damaged(chunk);
      while (copy.isPresent() && triesNextOf(copy.get())) {
        copy = damaged(chunk);
      }
      if (copy.isEmpty() && published.containsKey(chunk) && erasedByMending.remove(chunk)) {
        completeErasure(chunk);
      }
    }
  }

  /** Removes the keys, counts and long values that are left of erased entries. */
  private void completeErasure(ChunkId chunk) {
    LocalCopies.get(system).values().ifPresent(values -> values.files().cleanAgain(chunk));
    FileSnapshots.deleteBefore(system, Replica.persistenceIdOf(chunk).id(), Long.MAX_VALUE)
        .whenComplete(
            (done, failure) ->
                host.tell(new ReplicaHost.ForReplica(chunk, Replica.Erased.UNKNOWN)));
  }

  private Optional<PublishedCopy> damaged(ChunkId chunk) {
    return Optional.ofNullable(published.get(chunk)).filter(copy -> copy.stored().isDamaged());
  }

  /** Tries to repair the next place of a copy; returns false if none is due now. */
  private boolean triesNextOf(PublishedCopy copy) {
    MendingRound round = rounds.computeIfAbsent(copy.info().id(), fresh -> new MendingRound());
    if (round.rests(System.nanoTime())) {
      return false;
    }
    try {
      Optional<Repair> next = nextOf(copy, round);
      next.ifPresent(repair -> mend(repair, round));
      return next.isPresent();
    } catch (DamagedEntryException e) {
      // The index of the entries' places is damaged, and is being rebuilt.
      return false;
    }
  }

  private Optional<Repair> nextOf(PublishedCopy copy, MendingRound round) {
    Damage damage = copy.stored().damage();
    long last = copy.log().last();
    Optional<Long> entry = round.nextEntry(damage, last);
    if (entry.isPresent()) {
      return Optional.of(Repair.entry(copy, entry.get()));
    }
    Optional<Damage.Gap> gap = round.nextGap(damage, last);
    if (gap.isEmpty() && round.end(System.nanoTime())) {
      host.tell(new ReplicaHost.Reload(copy.info().id()));
    }
    return gap.map(found -> Repair.gap(copy, found));
  }

  private void mend(Repair repair, MendingRound round) {
    String id = Replica.persistenceIdOf(repair.copy().info().id()).id();
    long file = FileJournal.fileId(system, id);
    long erasures = erased.learned();
    // An erasure passes over damaged entries, so none may come between the two steps.
    Optional<String> obstacle =
        isFetched(repair)
            ? write(repair, id, file, () -> erased.learned() == erasures)
            : Optional.of("no other replica can provide the entries");
    if (obstacle.isEmpty()) {
      round.mended(repair.isGap());
      if (repair.hasErasedEntry()) {
        erasedByMending.add(repair.copy().info().id());
      }
      return;
    }
    round.failed(System.nanoTime());
    if (round.pause().equals(WARN_AT_PAUSE) && round.failures() <= MOST_WARNINGS) {
      LOG.warn("{} cannot be repaired yet: {}", repair, obstacle.get());
    }
  }

  /** Fetches the damaged entries from another copy; returns whether one had them. */
  private boolean isFetched(Repair repair) {
    List<ReplicaId> sources = new ArrayList<>(repair.copy().copies().members());
    sources.remove(repair.copy().replica());
    Collections.shuffle(sources);
    return sources.stream().anyMatch(source -> isFetched(repair, source));
  }

  private boolean isFetched(Repair repair, ReplicaId source) {
    ChunkInfo chunk = repair.copy().info();
    repair.begin();
    while (repair.next() <= repair.damage().last()) {
      Optional<List<Batch>> batches =
          CopyComparison.fetch(view, source, chunk.id(), repair.next(), repair.damage().last());
      if (!repair.take(erased.without(chunk, batches.orElse(List.of())))) {
        return false;
      }
    }
    return true;
  }

  /** Overwrites the damage with the fetched entries; returns the reason if that fails now. */
  private Optional<String> write(Repair repair, String id, long file, BooleanSupplier isRight) {
    byte[] after = repair.bytes();
    long place = repair.damage().place();
    try (EntryFile data = EntryFile.of(system, id)) {
      byte[] there = data.read(place, after.length + Frame.OVERHEAD);
      if (!repair.mayOverwrite(there)) {
        return Optional.of("it would overwrite another frame, or pass the end of the file");
      }
      byte[] before = Arrays.copyOf(there, after.length);
      // Equal bytes were just repaired, or could not be read for a moment.
      if (!Arrays.equals(before, after)) {
        Patch patch = new Patch(file, place, before, after);
        FileJournal.mend(system, id, patch, isRight)
            .toCompletableFuture()
            .orTimeout(WRITE_SECONDS, TimeUnit.SECONDS)
            .join();
        health.mended();
        LOG.info("{} was repaired", repair);
      }
    } catch (UncheckedIOException e) {
      // The rest of the entry's disk block cannot be read, so the block cannot be written.
      health.unreadable(
          repair.copy().info().id(),
          repair + " cannot be read from the disk and cannot be repaired: " + e.getCause());
      return Optional.of(e.toString());
    } catch (CompletionException e) {
      return Optional.of(e.toString());
    }
    return isIntact(repair) ? Optional.empty() : Optional.of("it is damaged again");
  }

  /** Whether the repaired entries can be read. A gap is checked when its copy is reloaded. */
  private boolean isIntact(Repair repair) {
    PublishedCopy copy = published.get(repair.copy().info().id());
    if (copy == null || repair.isGap()) {
      return true;
    }
    copy.stored().check(repair.damage().first(), repair.damage().last());
    return !copy.stored().damage().has(repair.damage().first());
  }
}
