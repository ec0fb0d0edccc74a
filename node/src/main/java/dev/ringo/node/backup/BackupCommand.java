package dev.ringo.node.backup;

import dev.ringo.node.backup.Backup.Part;
import dev.ringo.node.backup.Backup.Piece;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.ExitCode;
import dev.ringo.node.cli.Json;
import dev.ringo.node.cli.JsonOption;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.KnownBackups;
import dev.ringo.node.cli.remote.Paths;
import dev.ringo.node.cli.remote.Retries;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "backup",
    description = {
      "Backs up all domains, tables and tokens.",
      "Domains are backed up incrementally, tables in full. Run the same command again"
          + " to resume after an interruption."
    },
    footer = {
      "  ringo backup /backup/ringo",
      "  ringo backup /backup/ringo --keep 30 --rate 20MB",
      "  RINGO_URL=https://a:15000,https://b:15000 ringo backup /backup/ringo --key-file ringo.key"
    })
public final class BackupCommand implements Callable<Integer> {

  @Mixin private TargetOptions target;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description = "Afterwards, removes all but the newest N backups and any unreferenced data.")
  private Optional<Integer> keep = Optional.empty();

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      description = "Maximum read rate per second, such as 20MB.")
  private Optional<String> rate = Optional.empty();

  @Option(names = "--compress", description = "Compresses with gzip, which takes longer.")
  private boolean compresses;

  @Option(
      names = "--full",
      description =
          "Makes a full backup, for example after an erasure. To resume it after an"
              + " interruption, run the same command without --full.")
  private boolean isFull;

  @Mixin private GatewayClient gateway;
  @Mixin private JsonOption json;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    if (keep.filter(backups -> backups < 1).isPresent()) {
      throw CommandFailure.usage("--keep " + keep.get() + ": must be at least 1");
    }
    ReadRateLimit rateLimit = rate.map(ReadRateLimit::of).orElse(ReadRateLimit.UNLIMITED);
    try (Archive archive = target.open()) {
      archive.lock();
      Instant now = now();
      ReusablePieces reusable = isFull ? ReusablePieces.none(now) : reusable(archive, now);
      String id = archive.id();
      // Recorded first, as an interrupted backup may hold erased keys, too.
      List<KnownBackups> known = archive.known(target.location());
      String time = archive.timeAfterLast(now);
      known.add(new KnownBackups(target.location(), reusable.begin(), time, time, 1));
      KnownBackups.set(id, known, gateway);
      Archiver archiver =
          new Archiver(gateway, archive, compresses, rateLimit, reusable, Retries.LIMIT);
      Map<String, String> incomplete = new TreeMap<>();
      // Checked before listing, as a node may come back while the backup runs.
      boolean isListComplete = hasAllNodes();
      List<Part> parts = parts(archiver, incomplete);
      List<Part> unlisted = isListComplete ? List.of() : unlisted(archive, parts);
      for (Part part : unlisted) {
        parts.add(new Part(part.options(), reusable.piecesOf(part.options())));
        incomplete.put(part.path(), part.path() + ": it is not listed, and nodes may be missing");
      }
      ErasedIds erased = ErasedIds.in(archive, gateway);
      Backup backup = new Backup(reusable.begin(), erased, List.copyOf(incomplete.keySet()), parts);
      archive.add(time, backup);
      // An old backup may be the only complete one of a temporarily unavailable domain.
      if (keep.isPresent() && !archiver.foundUnavailable() && unlisted.isEmpty()) {
        archive.prune(keep.get());
      }
      if (keep.isPresent() || reusable.last().isEmpty() || !reusable.checkpointed().isEmpty()) {
        archive.removeLoose();
      } else {
        archive.removeCheckpoints(backup);
      }
      KnownBackups.set(id, archive.known(target.location()), gateway);
      report(time, backup, archiver.entries());
      if (!incomplete.isEmpty()) {
        throw CommandFailure.failed(
            "the backup is missing new entries of " + String.join("; ", incomplete.values()));
      }
    }
    return ExitCode.OK;
  }

  /** Returns the pieces to reuse; none if they are unencrypted and this backup is encrypted. */
  private ReusablePieces reusable(Archive archive, Instant now) throws IOException {
    ReusablePieces found = ReusablePieces.in(archive, now);
    if (!archive.hasUnencrypted(found.begin())) {
      return found;
    }
    String notice =
        "the earlier backups are not encrypted: making a full backup; --keep removes them";
    spec.commandLine().getErr().printf("ringo backup: %s%n", notice);
    return ReusablePieces.none(now);
  }

  /** Returns the timestamp that an erasure would get now, in whole seconds. */
  private Instant now() throws IOException {
    Map<?, ?> end =
        new Retries().retry(() -> gateway.get("/mon/erasures").list("erasures", erasure -> {}));
    return Instant.parse(String.valueOf(end.get("time")));
  }

  /** Whether the cluster reports no unreachable or missing nodes. */
  private boolean hasAllNodes() {
    try {
      Map<?, ?> health = new Retries().retry(() -> gateway.get(Paths.HEALTH).map());
      return List.of().equals(health.get("unreachable"))
          && List.of().equals(health.get("missing_nodes"));
    } catch (CommandFailure e) {
      return false;
    }
  }

  /** Returns the domains and tables of the last backup that the cluster does not list now. */
  private static List<Part> unlisted(Archive archive, List<Part> listed) throws IOException {
    Set<String> paths = listed.stream().map(Part::path).collect(Collectors.toSet());
    return archive.last().stream()
        .flatMap(last -> last.parts().stream())
        .filter(part -> !paths.contains(part.path()) && !part.path().equals(Archiver.TOKENS))
        .toList();
  }

  /** Collects all domains and tables. Records why some of them could not be read to their end. */
  private List<Part> parts(Archiver archiver, Map<String, String> incomplete) throws IOException {
    // Reading tokens requires full permissions, without which the list of domains may have gaps.
    List<Part> parts = new ArrayList<>(archiver.tokens().stream().toList());
    archiver.findIdleDomains();
    for (Map<?, ?> options :
        new Retries().retry(() -> gateway.get(Paths.DOMAINS).list("domains"))) {
      try {
        Part part = archiver.known(options);
        complete(archiver, part).ifPresent(reason -> incomplete.put(part.path(), reason));
        parts.add(part);
      } catch (CommandFailure e) {
        if (e.exitCode() != ExitCode.NOT_FOUND) {
          throw e.withSubject(String.valueOf(options.get("path")));
        }
        // The domain was deleted during the backup.
      }
    }
    return parts;
  }

  /** Returns why a domain or table cannot be read to its end; empty if it was. */
  private Optional<String> complete(Archiver archiver, Part part) throws IOException {
    try {
      archiver.complete(part);
      return Optional.empty();
    } catch (CommandFailure e) {
      if (e.exitCode() == ExitCode.NOT_FOUND) {
        throw e;
      }
      // Fails if no gateway answers, and then the others could not be read either.
      new Retries().retry(() -> gateway.get("/alive").text());
      return Optional.of(e.withSubject(part.path()).getMessage());
    }
  }

  private void report(String time, Backup backup, long added) {
    long domains = backup.domains();
    long tables = backup.tables();
    long size = backup.pieces().mapToLong(Piece::size).sum();
    json.report(
        "backup %s: %d domains, %d tables, %d entries read".formatted(time, domains, tables, added),
        Json.object(
            "backup", time, "domains", domains, "tables", tables, "read", added, "size", size));
  }
}
