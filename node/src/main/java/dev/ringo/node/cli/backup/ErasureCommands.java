package dev.ringo.node.cli.backup;

import dev.ringo.http.reply.DeletedVersionsReply;
import dev.ringo.http.reply.ErasureLine;
import dev.ringo.node.backup.archive.Archive;
import dev.ringo.node.backup.archive.Location;
import dev.ringo.node.backup.registry.BackupExposure;
import dev.ringo.node.backup.registry.BackupRegistry;
import dev.ringo.node.backup.registry.ClusterErasures;
import dev.ringo.node.backup.registry.ErasureSync;
import dev.ringo.node.cli.ClusterOptions;
import dev.ringo.node.cli.JsonOption;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.output.TextTable;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import dev.ringo.node.remote.RetryPolicy;
import dev.ringo.node.remote.backup.Erasures;
import dev.ringo.text.Shell;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that erase keys, and list nodes and backups that may still hold erased keys. */
public final class ErasureCommands {

  private ErasureCommands() {}

  @Command(
      name = "erase",
      description =
          "Erases all values of a key, or one version, from the files of all nodes. This cannot be undone."
              + " Later puts of the key are not affected. Backups keep the values; the command"
              + " lists those that may contain them, and records the erasure in their targets so"
              + " that a restore of this cluster's backups omits them. Exits with 5 if the key has no values.",
      footer = "  ringo erase archive ada@example.com")
  static void erase(
      @Parameters(paramLabel = "DOMAIN", description = "An existing domain.") String domain,
      @Parameters(paramLabel = "KEY", description = "The key.") String key,
      @Option(
              names = "--version",
              paramLabel = "ID",
              description = "Erases only the value with this entry id.")
          String version,
      @Option(
              names = "--deleted",
              description =
                  "Erases only the deleted and overwritten content of an object, and keeps its"
                      + " versions.")
          boolean onlyDeleted,
      @Mixin ClusterOptions connection,
      @Mixin JsonOption json)
      throws IOException {
    if (onlyDeleted && version != null) {
      throw CommandFailure.usage("give either --deleted or --version");
    }
    Cluster gateway = connection.cluster();
    Name domainName = Name.typed("domain name", domain);
    Name keyName = Name.typed("key", key);
    if (onlyDeleted) {
      eraseDeleted(gateway, domainName, keyName, json);
      return;
    }
    ErasureLine erased =
        new Erasures(gateway).erase(domainName, keyName, Name.typedIfAny("version", version));
    report(gateway, List.of(erased), json);
    // The erasure is made anyway, because backups and quarantined files may still have the key.
    if (version == null
        && erased.values().equals(Optional.of(0L))
        && erased.valuesExact().orElse(true)) {
      throw CommandFailure.notFound(
          "the key has no values: check its spelling. If it was erased, deleted or has expired before, nothing more is needed");
    }
  }

  private static void eraseDeleted(Cluster gateway, Name bucket, Name key, JsonOption json)
      throws IOException {
    Erasures erasures = new Erasures(gateway);
    DeletedVersionsReply page = erasures.deleted(bucket, key);
    if (page.versions().isEmpty()) {
      throw CommandFailure.notFound("the disks have no deleted or overwritten content of this key");
    }
    for (; !page.versions().isEmpty(); page = erasures.deleted(bucket, key)) {
      List<ErasureLine> erased =
          page.versions().stream()
              .map(it -> erasures.erase(bucket, key, Optional.of(new Name(it.id()))))
              .toList();
      report(gateway, erased, json);
      if (erased.stream().allMatch(it -> it.values().equals(Optional.of(0L)))) {
        throw CommandFailure.failed("erased content is still listed: see 'ringo erasures'");
      }
    }
  }

  /** Records erasures in the targets of the backups, and prints them. */
  private static void report(Cluster gateway, List<ErasureLine> erased, JsonOption json)
      throws IOException {
    BackupExposure exposure = new ErasureSync(gateway).syncKnown(ErasureCommands::printUnsynced);
    erased.forEach(it -> json.report(describe(it, exposure), exposure.annotate(it)));
  }

  private static String describe(ErasureLine erased, BackupExposure exposure) {
    StringBuilder text = new StringBuilder();
    text.append(erased.valuesExact().orElse(true) ? "erased: " : "erased: at least ");
    text.append(erased.values().orElse(0L)).append(" values, on ");
    text.append(erased.done().size()).append(" nodes");
    erased.working().forEach(node -> text.append("\nworking: ").append(node));
    erased
        .unreachable()
        .forEach(
            node -> text.append("\nunreachable, will erase them when it is back: ").append(node));
    exposure.describe(erased).forEach(some -> text.append("\nmay be in backups: ").append(some));
    exposure
        .doubt()
        .ifPresent(why -> text.append("\nmay be in backups, which are unknown: ").append(why));
    return text.toString();
  }

  private static void printUnsynced(Location target, String reason) {
    System.err.printf(
        "ringo erase: cannot record the erasure in %s: %s. Where the backups run, run: ringo"
            + " erasures --sync %s%n",
        target.name(), reason, Shell.quote(target.name()));
  }

  @Command(
      name = "erasures",
      description =
          "Prints all erasures, their progress on the nodes, and the backups that may still"
              + " have the values.",
      footer = {
        "  ringo erasures",
        "  ringo erasures --forget /backup/old    after you removed that directory"
      })
  static void erasures(
      @Option(
              names = "--forget",
              paramLabel = "TARGET",
              description =
                  "Stops listing the backups in this directory or bucket, after you have removed"
                      + " it.")
          String removedTarget,
      @Option(
              names = "--sync",
              paramLabel = "TARGET",
              description =
                  "Records all erasures in this directory or bucket, so that a restore of this"
                      + " cluster's backups omits their values, and records its backups in the"
                      + " cluster.")
          String syncedTarget,
      @Option(
              names = "--all-clusters",
              description =
                  "With --sync, also applies the erasures to domains of the same name in the"
                      + " existing backups of other clusters. This cannot be undone.")
          boolean allClusters,
      @Option(
              names = "--confirm-targets",
              description = "Confirms that every target has been synced since a recovery.")
          boolean confirms,
      @Mixin TargetAccess access,
      @Mixin ClusterOptions connection,
      @Mixin JsonOption json)
      throws IOException {
    Cluster gateway = connection.cluster();
    if (allClusters && syncedTarget == null) {
      throw CommandFailure.usage("--all-clusters: requires --sync TARGET");
    }
    if (removedTarget != null) {
      BackupRegistry.read(gateway).forget(removedTarget);
    }
    ClusterErasures erasures = ClusterErasures.read(gateway);
    if (syncedTarget != null) {
      try (Archive archive = access.open(syncedTarget, gateway::authorities)) {
        if (archive.backups().isEmpty() && archive.list(Archive.OBJECTS).isEmpty()) {
          throw CommandFailure.notFound(syncedTarget + " has no backup");
        }
        new ErasureSync(gateway.with(RetryPolicy.DEFAULT))
            .sync(archive, access.locate(syncedTarget), allClusters, erasures);
      }
      System.err.println("ringo erasures: synced " + syncedTarget);
    }
    if (confirms) {
      BackupRegistry.read(gateway.with(RetryPolicy.DEFAULT)).confirm();
      System.err.println("ringo erasures: confirmed the backup targets");
    }
    BackupExposure exposure = BackupExposure.of(erasures, gateway);
    TextTable table =
        new TextTable(
            "time", "domain", "id", "done", "working", "unreachable", "may be in backups");
    List<Map<String, Object>> rows = new ArrayList<>();
    for (ErasureLine erasure : erasures.lines()) {
      List<String> backups = new ArrayList<>(exposure.describe(erasure));
      exposure.doubt().ifPresent(why -> backups.add("unknown"));
      rows.add(exposure.annotate(erasure));
      table.add(
          erasure.time(),
          Name.display(erasure.domain(), erasure.path()),
          erasure.id(),
          erasure.done().size(),
          erasure.working().size(),
          erasure.unreachable().size(),
          backups.isEmpty() ? "none recorded" : String.join("; ", backups));
    }
    json.print(table, rows);
    exposure
        .doubt()
        .ifPresent(why -> System.err.println("ringo erasures: backups are unknown: " + why));
  }
}
