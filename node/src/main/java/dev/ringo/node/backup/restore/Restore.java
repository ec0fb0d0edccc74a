package dev.ringo.node.backup.restore;

import dev.ringo.http.exchange.Age;
import dev.ringo.http.reply.DomainLine;
import dev.ringo.http.reply.ReplicaTotal;
import dev.ringo.node.backup.archive.Archive;
import dev.ringo.node.backup.archive.Backup;
import dev.ringo.node.backup.archive.Backup.Part;
import dev.ringo.node.backup.archive.PartOptions;
import dev.ringo.node.backup.archive.Protection;
import dev.ringo.node.backup.registry.UnfinishedRestores;
import dev.ringo.node.backup.restore.RestoreOptions.Accepted;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.output.Json;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Restores a backup into a cluster: all of it, or one domain or table. It succeeds only if the
 * cluster then has all that was asked for, except for erased values and what the user has waived.
 *
 * <p>Before anything is written, the cluster records each domain and table as {@linkplain
 * UnfinishedRestores unfinished}. That record ends once its entries and settings are back. Is run
 * once.
 */
public final class Restore {

  private final Cluster cluster;
  private final RestoreTarget target;
  private final Archive archive;
  private final RestoreOptions options;
  private final BiConsumer<String, Map<String, Object>> results;
  private final Consumer<String> notices;

  /** What the cluster still lacks. */
  private final List<String> missing = new ArrayList<>();

  /** The restores that were unfinished at the start, by the path of their destination. */
  private final Map<String, UnfinishedRestores.Restore> earlier = new HashMap<>();

  /** The paths of the destinations that this run leaves unfinished. */
  private final Set<String> unfinished = new TreeSet<>();

  private boolean hasRestored;

  /**
   * Prepares a restore.
   *
   * @param results receives the count of each domain or table, as a sentence and as fields
   */
  public Restore(
      Cluster cluster,
      RestoreTarget target,
      RestoreOptions options,
      BiConsumer<String, Map<String, Object>> results,
      Consumer<String> notices) {
    this.cluster = cluster;
    this.target = target;
    this.archive = target.archive();
    this.options = options;
    this.results = results;
    this.notices = notices;
  }

  public void run() throws IOException {
    BackupChoice choice = new BackupChoice(cluster, target, options);
    // A target without a backup fails before the cluster is asked.
    String newest = choice.newest();
    RestoreRecords records = new RestoreRecords(cluster, target, notices);
    List<UnfinishedRestores.Restore> begun = records.allUnfinished();
    begun.forEach(it -> earlier.put(it.destination(), it));
    String chosen = choice.given(begun);
    if (!chosen.equals(newest)) {
      notices.accept("continuing the unfinished restore of the backup " + Archive.timeOf(chosen));
    }
    Archive source = sourceOf(chosen);
    Archive.Named backup = new Archive.Named(chosen, source.readTrusted(chosen));
    List<Part> parts =
        backup.backup().parts().stream().filter(it -> options.includes(it.path())).toList();
    if (parts.isEmpty() && options.name().isPresent()) {
      throw CommandFailure.notFound(
          "the backup has no domain or table " + options.name().get() + hintAt());
    }
    printOtherBackups(backup.backup());
    requireConsent(backup, parts, records);
    Protection protection = archive.protect(chosen);
    try (protection) {
      if (!archive.backups().contains(chosen)) {
        throw CommandFailure.failed(chosen + " has just been removed: run the command again");
      } else if (!protection.isHeld()) {
        notices.accept(
            "cannot write to the target, so another cluster's --keep may remove this backup meanwhile");
      }
      restore(source, backup, parts, records);
    }
    if (!missing.isEmpty()) {
      String prefix = hasRestored ? "restored everything except " : "could not restore ";
      throw CommandFailure.failed(prefix + String.join("; ", missing) + hintUnfinished());
    }
  }

  private String hintUnfinished() {
    return unfinished.isEmpty()
        ? ""
        : ". No backup of %s counts as complete until the restore succeeds, or you give it up with 'ringo abandon-restore'"
            .formatted(String.join(", ", unfinished));
  }

  private void restore(
      Archive source, Archive.Named chosen, List<Part> parts, RestoreRecords records)
      throws IOException {
    Backup backup = chosen.backup();
    records.addTarget();
    ErasedEntries erased =
        ErasedEntries.in(archive, chosen, cluster, records.registry(), options.otherErasures());
    for (Part part : begin(parts, chosen.name(), records)) {
      Name name = options.destinationOf(part.path());
      boolean isContinued = earlier.containsKey(name.encoded());
      PartRestore restore =
          part.isTable()
              ? new TableRestore(cluster, source, part, name, notices)
              : new DomainRestore(
                  cluster, source, erased, records, part, name, isContinued, notices);
      int before = missing.size();
      runPart(restore, part, name, records);
      boolean isWhole =
          missing.size() == before
              && !isDamaged(part)
              && !backup.incomplete().contains(part.path());
      // A domain that was refused is as it was, and its backups must continue.
      if (isWhole || (restore.isUntouched() && !isContinued)) {
        records.end(name);
        unfinished.remove(name.encoded());
      }
    }
    restoreTokens(source, parts.stream().filter(this::isTokens).findFirst());
    erased.affected().forEach(path -> notices.accept("omitted the erased values of " + path));
    backup.incomplete().stream()
        .filter(options::includes)
        .filter(path -> !path.equals(PartOptions.TOKENS_PATH) || !omitsTokens())
        .forEach(path -> missing.add("the entries of " + path + " that the backup could not read"));
    if (!archive.damaged().isEmpty()) {
      missing.add("the entries after the damage in " + String.join(", ", archive.damaged()));
    }
  }

  /** Returns the view of the archive that reads a backup and its objects. */
  private Archive sourceOf(String backup) throws IOException {
    if (!archive.isIntact(backup)) {
      throw CommandFailure.failed(backup + " is damaged; only this backup is affected" + hintAt());
    } else if (archive.encryption().isEmpty() || !archive.isPlain(backup)) {
      return archive;
    } else if (!options.accepts(Accepted.UNENCRYPTED_BACKUP)) {
      throw CommandFailure.failed(
          backup + " is not encrypted: if you trust it, add --allow-unencrypted");
    }
    return archive.withoutKey();
  }

  private String hintAt() throws IOException {
    return archive
        .last(backup -> backup.parts().stream().anyMatch(part -> options.includes(part.path())))
        .map(other -> "; another one has it: add --at " + Archive.timeOf(other.name()))
        .orElse("");
  }

  /** Points out data that only other backups have, unless the user has chosen a backup. */
  private void printOtherBackups(Backup backup) throws IOException {
    if (options.time().isPresent()) {
      return;
    }
    Map<String, String> newest = new TreeMap<>();
    archive.known().forEach(some -> newest.put(some.generation().cluster(), some.last()));
    newest.keySet().removeAll(List.of("", backup.generation().cluster()));
    for (String last : newest.values()) {
      notices.accept("to restore another cluster's backup instead, add --at " + last);
    }
    backup.history().lost().stream()
        .map(identity -> identity.substring(0, identity.indexOf(' ')))
        .sorted()
        .forEach(
            path ->
                notices.accept(path + " was lost before this backup; an earlier one may have it"));
  }

  /** Fails before anything is changed unless the user has accepted the risks of this restore. */
  private void requireConsent(Archive.Named chosen, List<Part> parts, RestoreRecords records)
      throws IOException {
    String time = Archive.timeOf(chosen.name());
    Optional<CommandFailure> unavailability = records.unavailability();
    if (unavailability.isPresent() && !options.time().equals(Optional.of(time))) {
      throw unavailability
          .get()
          .withSubject("cannot record the restore in ringo.backups")
          .withHint(
              ". To restore anyway, run one attempt at a time, and name the backup in each: add --at "
                  + time);
    }
    // Only domains have erasures.
    if (parts.stream().allMatch(Part::isTable)) {
      return;
    }
    Optional<String> horizon = records.erasureHorizon(chosen.backup());
    if (horizon.isPresent()) {
      notices.accept(
          "values that the original cluster has erased since %s may come back. If there are any, erase them again"
              .formatted(horizon.get()));
      if (!options.accepts(Accepted.UNKNOWN_ERASURES)) {
        throw CommandFailure.unconfirmed("restore");
      }
    }
  }

  /**
   * Records all domains and tables as unfinished, so that a backup after an interruption also knows
   * of those that do not exist yet. Returns those that can be restored.
   */
  private List<Part> begin(List<Part> parts, String backup, RestoreRecords records)
      throws IOException {
    List<Part> begun = new ArrayList<>();
    for (Part part : parts.stream().filter(it -> !isTokens(it)).toList()) {
      Name name = options.destinationOf(part.path());
      UnfinishedRestores.Restore other = earlier.get(name.encoded());
      unfinished.add(name.encoded());
      if (other == null || (other.backup().equals(backup) && other.part().equals(part.path()))) {
        records.begin(name, backup, part.path());
        begun.add(part);
      } else {
        missing.add(
            "%s: it has an unfinished restore of %s from the backup %s"
                .formatted(name, other.part(), Archive.timeOf(other.backup())));
      }
    }
    return begun;
  }

  /** A refusal affects only this part, but an unavailable cluster ends the whole restore. */
  private void runPart(PartRestore restore, Part part, Name name, RestoreRecords records)
      throws IOException {
    try {
      report(name, restore.run());
      List<String> settings = new ArrayList<>(restore.missingSettings());
      cluster
          .domains()
          .list(name)
          .lines()
          .forEach(it -> settings.addAll(lacks(it, part.options())));
      onOtherSettings(name, settings);
    } catch (CommandFailure e) {
      if (e.isTemporary()) {
        throw e.withSubject(name.encoded()).withHint(hintUnfinished());
      }
      missing.add(e.withSubject(name.encoded()).getMessage());
    } finally {
      if (!part.isTable() && options.newName().isEmpty()) {
        records.addCreation(name);
      }
    }
  }

  /** Names the options of a creation in which an existing domain or table falls short. */
  private static List<String> lacks(DomainLine existing, PartOptions saved) {
    List<String> lacks = new ArrayList<>();
    ReplicaTotal has = existing.replicas();
    saved
        .replicas()
        .filter(it -> !has.isAllNodes() && (it.isAllNodes() || it.count() > has.count()))
        .ifPresent(it -> lacks.add(it + " replicas"));
    if (existing.noindex() && !saved.noindex().orElse(false)) {
      lacks.add("the index");
    }
    if (saved.ttl().isPresent() && !saved.ttl().equals(existing.ttl())) {
      lacks.add("the default time to live of " + Age.text(Duration.ofSeconds(saved.ttl().get())));
    }
    return lacks;
  }

  private void onOtherSettings(Name name, List<String> settings) {
    if (settings.isEmpty()) {
      return;
    }
    String text = "these settings of %s: %s".formatted(name, String.join(", ", settings));
    if (options.accepts(Accepted.OTHER_SETTINGS)) {
      notices.accept("omitted " + text);
    } else {
      missing.add(text + " (set them, or add --accept-settings)");
    }
  }

  private boolean isDamaged(Part part) {
    return part.pieces().stream().map(Archive::nameOf).anyMatch(archive.damaged()::contains);
  }

  /** Under another name, the tokens are an ordinary table. */
  private boolean isTokens(Part part) {
    return part.path().equals(PartOptions.TOKENS_PATH)
        && options.destinationOf(part.path()).encoded().equals(part.path());
  }

  private boolean omitsTokens() {
    return options.tokens().filter(Set::isEmpty).isPresent();
  }

  private void restoreTokens(Archive source, Optional<Part> part) throws IOException {
    if (omitsTokens()) {
      return;
    } else if (part.isEmpty()) {
      options.tokens().ifPresent(it -> missing.add("the tokens, as the backup has none"));
      return;
    }
    Name name = new Name(PartOptions.TOKENS_PATH);
    try {
      TokenRestore.Result result =
          new TokenRestore(cluster, source, part.get(), notices).run(options.tokens());
      if (options.name().isPresent() && options.tokens().isEmpty() && !result.missing().isEmpty()) {
        throw CommandFailure.usage("skipping " + result.missing().get(0));
      } else if (options.tokens().isPresent() || result.missing().isEmpty()) {
        report(name, result.restored());
      }
      missing.addAll(result.missing());
      onOtherSettings(name, result.missingSettings());
    } catch (CommandFailure e) {
      if (options.name().isPresent()) {
        throw e;
      }
      missing.add(e.withSubject(name.encoded()).getMessage());
    }
  }

  private void report(Name name, long entries) {
    hasRestored = true;
    results.accept(
        "restored: %s, %d entries".formatted(name, entries),
        Json.object("restored", name.encoded(), "entries", entries));
  }
}
