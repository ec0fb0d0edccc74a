package dev.ringo.node.cli.backup;

import dev.ringo.node.cli.ClusterOptions;
import dev.ringo.node.cli.JsonOption;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.node.remote.RetryPolicy;
import dev.ringo.node.salvage.Salvage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "salvage",
    description = {
      "Imports the values that only node directories or their quarantined replicas have, and"
          + " repairs the large values that the cluster cannot read.",
      "Never changes the directories. Run the same command again to resume. Exits with 6 if"
          + " it has skipped values that could undo later writes, and imported the others."
    },
    footer = {
      "  ringo salvage old/4ad594cc5efbab13f5ff471b5d16b9c6",
      "  ringo salvage old/*/ --only archive --as old-archive"
    })
public final class SalvageCommand implements Callable<Integer> {

  @Parameters(
      arity = "1..*",
      paramLabel = "DIR",
      description = "Directories of nodes of one cluster, or quarantined replicas in them.")
  private List<Path> directories;

  @Option(names = "--only", paramLabel = "NAME", description = "Imports only this domain or table.")
  private Optional<String> only = Optional.empty();

  @Option(names = "--as", paramLabel = "NAME", description = "Imports it under another name.")
  private Optional<String> newName = Optional.empty();

  @Option(
      names = "--absent-keys",
      description = "Adds the keys that an existing table lacks, even if they were deleted.")
  private boolean addsAbsentKeys;

  @Option(
      names = "--accept-lost-removals",
      description =
          "Continues if a directory's record of deletions, expiry or erasures is damaged. Values"
              + " can come back unless another directory or the cluster knows of their removal.")
  private boolean acceptsLostRemovals;

  @Option(
      names = "--temp",
      paramLabel = "DIR",
      defaultValue = "${sys:java.io.tmpdir}",
      description = "Where to keep temporary files: about 500 bytes per entry of a domain.")
  private Path temp;

  @Mixin private ClusterOptions connection;
  @Mixin private JsonOption json;

  @Override
  public Integer call() throws IOException {
    if (newName.isPresent() && only.isEmpty()) {
      throw CommandFailure.usage("--as " + newName.get() + ": requires --only NAME");
    }
    new Salvage(
            connection.cluster().with(RetryPolicy.DEFAULT),
            new Salvage.Options(only, newName, addsAbsentKeys, acceptsLostRemovals),
            json::report,
            notice -> System.err.println("ringo salvage: " + notice))
        .run(directories, temp);
    return ExitCode.OK;
  }
}
