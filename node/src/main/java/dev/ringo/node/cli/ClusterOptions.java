package dev.ringo.node.cli;

import dev.ringo.node.remote.Cluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that say which cluster a command uses, and as whom. */
public final class ClusterOptions {

  @Option(
      names = "--url",
      paramLabel = "URL",
      defaultValue = "${env:RINGO_URL}",
      description =
          "The gateway, or several separated by commas (RINGO_URL, or else the installed node, or else"
              + " http://127.0.0.1:15000).")
  private String url;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "A file that contains the token; by default it is RINGO_TOKEN, or else RINGO_SECRET_KEY.")
  private Path tokenFile;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      defaultValue = "${env:RINGO_CA}",
      description =
          "The certificate authority of an https gateway, as in the nodes' ca.crt (RINGO_CA, or else"
              + " that of the installed node, or else those of the JDK).")
  private Optional<Path> caFile = Optional.empty();

  /** Null until it is asked for, as the options are set after construction. */
  private Cluster cluster;

  /** Returns the cluster. Its calls are not repeated, unless the command asks for that. */
  public Cluster cluster() {
    if (cluster == null) {
      cluster =
          Cluster.at(
              Optional.ofNullable(url),
              caFile,
              Optional.ofNullable(tokenFile),
              List.of("RINGO_TOKEN", "RINGO_SECRET_KEY"));
    }
    return cluster;
  }
}
