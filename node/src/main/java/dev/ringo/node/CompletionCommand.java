package dev.ringo.node;

import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
    name = "completion",
    description = "Prints a completion script for bash and zsh.",
    footer = {
      "  source <(ringo completion)                          for this shell",
      "  ringo completion > /etc/bash_completion.d/ringo     for all, on Debian"
    })
final class CompletionCommand implements Runnable {

  /** The commands of the module testkit, which the launcher runs. */
  private static final List<String> TESTKIT_COMMANDS =
      List.of("simulate", "chaos", "bench", "acceptance");

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    CommandLine root = spec.root().commandLine();
    TESTKIT_COMMANDS.forEach(name -> root.addSubcommand(name, CommandSpec.create()));
    System.out.print(AutoComplete.bash("ringo", root));
  }
}
