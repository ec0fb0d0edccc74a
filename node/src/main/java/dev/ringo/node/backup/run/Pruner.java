package dev.ringo.node.backup.run;

import dev.ringo.format.EntryId;
import dev.ringo.format.backup.Encryption;
import dev.ringo.format.backup.ErasureLedger;
import dev.ringo.node.backup.archive.Archive;
import dev.ringo.node.backup.archive.Backup;
import dev.ringo.node.backup.archive.Backup.Part;
import dev.ringo.node.backup.archive.Backup.Piece;
import dev.ringo.node.backup.archive.BackupEntries;
import dev.ringo.node.backup.archive.Heads;
import dev.ringo.node.backup.archive.ObjectCheck;
import dev.ringo.node.backup.archive.PartOptions;
import dev.ringo.node.backup.archive.SupersededEntries;
import dev.ringo.node.backup.registry.Listing;
import dev.ringo.node.backup.registry.Listing.Expiry;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.retention.PruningRule;
import dev.ringo.retention.PruningRule.Candidate;
import dev.ringo.retention.PruningRule.Dataset;
import dev.ringo.retention.PruningRule.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.collections.LongHashSet;

/** Removes the backups that the {@link PruningRule} releases, and gathers its evidence. */
final class Pruner {

  private final Archive archive;
  private final Listing listing;
  private final ObjectCheck objects;
  private final Backup newest;
  private final Map<String, Part> newestParts;
  private final Map<String, Set<Integer>> partlyRead;
  private final ErasureLedger erased = new ErasureLedger();

  /** Prepares to prune after a backup whose objects have been checked. */
  Pruner(
      Archive archive,
      Listing listing,
      ObjectCheck objects,
      Backup newest,
      Map<String, Set<Integer>> partlyRead) {
    this.archive = archive;
    this.listing = listing;
    this.objects = objects;
    this.newest = newest;
    this.newestParts = byIdentity(newest);
    this.partlyRead = partlyRead;
    erased.addErasures(newest.erased());
  }

  private static Map<String, Part> byIdentity(Backup backup) {
    return backup.parts().stream().collect(Collectors.toMap(Part::identity, part -> part));
  }

  /** Removes manifests, and describes those that stay in addition to the newest {@code keep}. */
  List<String> prune(int keep, Predicate<Backup> isOwn) throws IOException {
    PruningRule rule = new PruningRule(keep);
    List<String> retained = new ArrayList<>();
    List<String> names = new ArrayList<>(archive.backups());
    Collections.reverse(names);
    Set<String> restored = archive.protectedTimes();
    boolean hasComplete = false;
    int foreign = 0;
    for (String name : names) {
      Optional<Backup> backup = archive.readIfIntact(name);
      if (backup.isEmpty()) {
        boolean isDamaged = archive.stateOf(name) == Archive.State.DAMAGED;
        retained.add(
            Archive.timeOf(name)
                + ", whose manifest is "
                + (isDamaged ? "damaged" : "archived or unreadable, and therefore all objects"));
        continue;
      }
      Candidate candidate = candidate(backup.get(), isOwn.test(backup.get()));
      Facts facts = new Facts(name, backup.get());
      PruningRule.Outcome outcome = rule.decide(candidate, facts);
      foreign += candidate.isOwn() ? 0 : 1;
      boolean isLastComplete = !hasComplete && candidate.isOwn() && isComplete(backup.get());
      hasComplete |= isLastComplete;
      if (!outcome.isRetained() && isLastComplete) {
        retained.add(Archive.timeOf(name) + ", the last complete backup");
      } else if (!outcome.isRetained() && restored.contains(Archive.timeOf(name))) {
        retained.add(Archive.timeOf(name) + ", which a restore needs");
      } else if (!outcome.isRetained()) {
        archive.remove(name);
      } else if (!outcome.lastOf().isEmpty()) {
        retained.add(
            "%s, which may be the last with lost data of %s"
                .formatted(Archive.timeOf(name), facts.pathsOf(outcome.lastOf())));
      }
    }
    if (foreign > 0) {
      retained.add(foreign + " backups of other clusters");
    }
    return retained;
  }

  private boolean isComplete(Backup backup) {
    return backup.incomplete().isEmpty() && backup.pieces().allMatch(objects::hasItsSize);
  }

  private Candidate candidate(Backup backup, boolean isOwn) {
    Set<String> incomplete = Set.copyOf(backup.incomplete());
    List<Dataset> datasets = new ArrayList<>();
    for (Part part : backup.parts()) {
      boolean isComplete =
          !incomplete.contains(part.path()) && part.pieces().stream().allMatch(objects::hasItsSize);
      Kind table = isComplete ? Kind.TABLE : Kind.STALE_TABLE;
      Set<String> names =
          part.pieces().stream()
              .filter(objects::exists)
              .map(Piece::object)
              .collect(Collectors.toSet());
      datasets.add(new Dataset(part.identity(), part.isTable() ? table : Kind.DOMAIN, names));
    }
    return new Candidate(isOwn, backup.history().recoveries(), datasets);
  }

  /** The evidence on the parts of one backup. */
  private final class Facts implements PruningRule.Evidence {

    private final String manifest;
    private final Map<String, Part> parts;
    private final String recoveries;

    Facts(String manifest, Backup backup) {
      this.manifest = manifest;
      this.parts = byIdentity(backup);
      this.recoveries = backup.history().recoveries();
    }

    String pathsOf(List<Dataset> datasets) {
      return datasets.stream()
          .map(it -> parts.get(it.id()).path())
          .collect(Collectors.joining(", "));
    }

    @Override
    public boolean wasDeleted(Dataset dataset) {
      Part part = parts.get(dataset.id());
      if (part.path().equals(PartOptions.TOKENS_PATH)) {
        // A token that the cluster no longer has counts as revoked.
        return !newest.incomplete().contains(PartOptions.TOKENS_PATH);
      }
      // The tombstone of a lost dataset's name belongs to a later one.
      return !newestParts.containsKey(dataset.id())
          && !newest.history().lost().contains(dataset.id())
          && listing.wasDeleted(part);
    }

    @Override
    public boolean isCovered(Dataset dataset, Set<String> names) {
      Part old = parts.get(dataset.id());
      Part now = newestParts.get(dataset.id());
      if (now == null) {
        return false;
      } else if (old.isTable()) {
        return partlyRead.containsKey(dataset.id())
            && recoveries.equals(newest.history().recoveries())
            && old.pieces().stream()
                .filter(piece -> names.contains(piece.object()))
                .allMatch(piece -> wasReadAgain(old, piece));
      }
      NavigableMap<Long, List<Piece>> before = byChunk(old);
      NavigableMap<Long, List<Piece>> after = byChunk(now);
      Expiry expiry = listing.expiryOf(now);
      SupersededEntries superseded = new SupersededEntries(() -> new Heads(archive, now.pieces()));
      return old.pieces().stream()
              .filter(piece -> names.contains(piece.object()))
              .filter(piece -> !piece.chunks().allMatch(expiry::has))
              .filter(piece -> !isSameSealedChunk(around(piece, before), around(piece, after)))
              .collect(Collectors.groupingBy(Piece::lastChunk))
              .values()
              .stream()
              .allMatch(pieces -> haveAll(around(pieces.get(0), after), pieces, now, superseded))
          && superseded.verify();
    }

    /** Whether the newest backup has read the partitions of all entries of a piece. */
    private boolean wasReadAgain(Part table, Piece piece) {
      Set<Integer> read = partlyRead.get(table.identity());
      try {
        return BackupEntries.count(source(), piece, it -> read.contains(table.partitionOf(it)))
            == piece.entries();
      } catch (IOException | CommandFailure e) {
        return false;
      }
    }

    /**
     * After a node was forgotten, entries that the cluster did not return may have been lost with
     * it. Those that a repacked piece lacks were omitted by a backup.
     */
    private boolean mayBeCompacted(Part domain, List<Piece> newer) {
      return domain.isBucket()
          && (recoveries.equals(newest.history().recoveries())
              || newer.stream().anyMatch(piece -> piece.repacked().isPresent()));
    }

    private Archive source() throws IOException {
      Optional<Encryption> key =
          archive.isPlain(manifest) ? Optional.empty() : archive.encryption();
      return new Archive(archive.store(), key);
    }

    /**
     * Compares the entry ids in the pieces of about one chunk. Those that compaction may have
     * removed are left to {@code superseded}.
     */
    private boolean haveAll(
        List<Piece> newer, List<Piece> older, Part domain, SupersededEntries superseded) {
      LongHashSet missing = new LongHashSet();
      try {
        new Heads(source(), older)
            .drain(
                entry -> {
                  if (!erased.isErasedIn(domain.creation(), entry.key(), entry.id())) {
                    missing.add(entry.id().value());
                  }
                });
        BackupEntries.forEach(archive, newer, entry -> missing.remove(entry.id().value()));
        if (missing.isEmpty() || !mayBeCompacted(domain, newer)) {
          return missing.isEmpty();
        }
        AtomicReference<EntryId> lastKept = new AtomicReference<>();
        new Heads(source(), older)
            .drain(
                entry -> {
                  if (missing.contains(entry.id().value())) {
                    superseded.add(entry, Optional.ofNullable(lastKept.get()));
                  } else if (!erased.isErasedIn(domain.creation(), entry.key(), entry.id())) {
                    lastKept.set(entry.id());
                  }
                });
        return true;
      } catch (IOException | CommandFailure e) {
        return false;
      }
    }
  }

  private static NavigableMap<Long, List<Piece>> byChunk(Part part) {
    NavigableMap<Long, List<Piece>> byChunk = new TreeMap<>();
    for (Piece piece : part.pieces()) {
      piece
          .chunks()
          .forEach(chunk -> byChunk.computeIfAbsent(chunk, any -> new ArrayList<>()).add(piece));
    }
    return byChunk;
  }

  /** Returns the pieces that have entries of the same chunks as a piece. */
  private static List<Piece> around(Piece piece, NavigableMap<Long, List<Piece>> byChunk) {
    return byChunk.subMap(piece.from().chunk(), piece.lastChunk() + 1).values().stream()
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  /**
   * A sealed chunk cannot gain entries, so two gapless reads with equal counts are equal, if the
   * tags at their ends show the same seal.
   */
  private static boolean isSameSealedChunk(List<Piece> one, List<Piece> other) {
    return isGapless(one)
        && isGapless(other)
        && one.get(0).from().equals(other.get(0).from())
        && Part.endOf(one).cursor().equals(Part.endOf(other).cursor())
        && Part.endOf(one).isChunkStart()
        && one.stream().mapToLong(Piece::entries).sum()
            == other.stream().mapToLong(Piece::entries).sum();
  }

  private static boolean isGapless(List<Piece> pieces) {
    return !pieces.isEmpty()
        && IntStream.range(1, pieces.size())
            .allMatch(i -> pieces.get(i).from().equals(pieces.get(i - 1).next()));
  }
}
