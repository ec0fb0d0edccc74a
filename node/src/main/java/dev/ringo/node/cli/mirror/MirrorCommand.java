package dev.ringo.node.cli.mirror;

import dev.ringo.http.reply.MirrorReplies.Listed;
import dev.ringo.node.cli.ClusterOptions;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.node.mirror.Mirror;
import dev.ringo.node.mirror.MirrorCheck;
import dev.ringo.node.mirror.Selection;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.RetryPolicy;
import dev.ringo.node.remote.mirror.Site;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "mirror",
    description = {
      "Keeps a standby cluster up to date with the one at --url, until Ctrl-C.",
      "It needs the permission read at the source, and admin at the standby. It keeps no state, and resumes where the standby is."
    },
    footer = {
      "  ringo mirror --url https://main:15000 --to https://standby:15000",
      "  ringo mirror --to https://standby:15000 --check photos"
    })
public final class MirrorCommand implements Callable<Integer> {
  private static final String TOKEN_VARIABLE = "RINGO_TO_TOKEN";

  @Parameters(
      paramLabel = "BUCKET",
      description = "Buckets or domains; by default all, also new ones.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--to",
      paramLabel = "URL",
      required = true,
      description = "A gateway of the standby cluster, or several separated by commas.")
  private String url;

  @Option(
      names = "--to-token-file",
      paramLabel = "FILE",
      description =
          "A file that contains the standby's token; by default the token is read from "
              + TOKEN_VARIABLE
              + ".")
  private Optional<Path> tokenFile = Optional.empty();

  @Option(
      names = "--to-ca",
      paramLabel = "FILE",
      defaultValue = "${env:RINGO_TO_CA}",
      description = "The standby's certificate authority (RINGO_TO_CA, or else those of the JDK).")
  private Optional<Path> ca = Optional.empty();

  @Option(
      names = "--once",
      description = "Ends when the standby has all that was written before the start.")
  private boolean isOnce;

  @Option(
      names = "--check",
      description =
          "Copies nothing, but compares both sides by their hashes. Exits with 1 if they differ.")
  private boolean isCheck;

  @Mixin private ClusterOptions connection;

  @Override
  public Integer call() {
    if (isOnce && isCheck) {
      throw CommandFailure.usage("--once and --check exclude each other");
    }
    Site source = new Site(connection.cluster().with(RetryPolicy.DEFAULT));
    Site standby =
        new Site(
            Cluster.at(Optional.of(url), ca, tokenFile, List.of(TOKEN_VARIABLE))
                .with(RetryPolicy.DEFAULT));
    List<Listed> atStandby = list(standby);
    List<Listed> atSource = source.list();
    Selection selection = new Selection(names, System.err);
    // A restart must not fail because the source has deleted one of several buckets.
    selection.requireNames(atSource, atStandby, !isOnce);
    if (isCheck) {
      return MirrorCheck.all(source, standby, selection, System.out)
          ? ExitCode.OK
          : ExitCode.FAILED;
    } else if (isOnce) {
      Mirror.catchUp(source, standby, selection, System.out);
    } else {
      selection.warnOfDirection(atSource, atStandby);
      Mirror.follow(source, standby, selection, System.out, System.err);
    }
    return ExitCode.OK;
  }

  private static List<Listed> list(Site standby) {
    try {
      return standby.list();
    } catch (CommandFailure e) {
      // The messages of a gateway's client name the options of the source.
      String message =
          e.getMessage()
              .replaceAll("--url( or RINGO_URL)?", "--to")
              .replaceAll("--(ca|token-file)", "--to-$1")
              .replaceAll("RINGO_(CA|TOKEN)", "RINGO_TO_$1");
      throw e.exitCode() == ExitCode.USAGE
          ? CommandFailure.usage(message)
          : CommandFailure.failed("the standby: " + message);
    }
  }
}
