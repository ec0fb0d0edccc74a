package dev.ringo.node;

import dev.ringo.node.cli.backup.AbandonRestoreCommand;
import dev.ringo.node.cli.backup.BackupCommand;
import dev.ringo.node.cli.backup.ErasureCommands;
import dev.ringo.node.cli.backup.ReadBackupCommands;
import dev.ringo.node.cli.backup.RestoreCommand;
import dev.ringo.node.cli.backup.SalvageCommand;
import dev.ringo.node.cli.bulk.ExportCommand;
import dev.ringo.node.cli.bulk.ImportCommand;
import dev.ringo.node.cli.bulk.NotifyCommand;
import dev.ringo.node.cli.bulk.ReadCommands;
import dev.ringo.node.cli.cluster.ClusterCommands;
import dev.ringo.node.cli.cluster.DomainsCommand;
import dev.ringo.node.cli.cluster.JobsCommand;
import dev.ringo.node.cli.cluster.SubscriptionsCommand;
import dev.ringo.node.cli.domain.CodingCommand;
import dev.ringo.node.cli.domain.CompressionCommand;
import dev.ringo.node.cli.domain.DomainCommands;
import dev.ringo.node.cli.domain.QuotaCommand;
import dev.ringo.node.cli.domain.ReplicasCommand;
import dev.ringo.node.cli.domain.RetentionCommands;
import dev.ringo.node.cli.domain.RollbackCommand;
import dev.ringo.node.cli.domain.VersionsCommand;
import dev.ringo.node.cli.files.DirectoryCommands;
import dev.ringo.node.cli.files.VerifyCommand;
import dev.ringo.node.cli.mirror.MirrorCommand;
import dev.ringo.node.cli.mirror.PromoteCommand;
import dev.ringo.node.cli.proof.CheckProofCommand;
import dev.ringo.node.cli.proof.ProveCommand;
import dev.ringo.node.cli.table.TableCommand;
import dev.ringo.node.cli.token.TokenCommand;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.node.files.PathText;
import dev.ringo.node.output.EscapingStream;
import dev.ringo.node.output.OutputClosedException;
import dev.ringo.node.output.StandardOutput;
import dev.ringo.node.server.ConfigCommand;
import dev.ringo.node.server.Endpoint;
import dev.ringo.node.server.NodeLog;
import dev.ringo.node.server.SetupDisksCommand;
import dev.ringo.node.server.StartCommand;
import dev.ringo.node.server.Version;
import dev.ringo.node.server.local.StartNodesCommand;
import dev.ringo.ring.NodeId;
import dev.ringo.text.Printable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The command line. A failed command prints one line, and exits with a code of {@link ExitCode}.
 */
@Command(
    name = "ringo",
    description = "A distributed, replicating key-value store for immutable data.",
    synopsisSubcommandLabel = "COMMAND",
    versionProvider = Version.class,
    footer = {
      "  ringo start-nodes --in-memory 3",
      "  ringo create archive",
      "  ringo put archive greeting 'hello, world'",
      "  ringo get archive greeting",
      "",
      "'ringo simulate', 'ringo chaos', 'ringo acceptance' and 'ringo bench' test and measure"
          + " Ringo.",
      "",
      "Exit codes: 0 success; 1 failure; 2 usage error; 3 a node ran out of memory; 4 a"
          + " node was repeatedly removed during startup; 5 no such domain or key; 6 version"
          + " conflict, or --if-absent found a value."
    })
public final class Main {

  private static final String COMPLETION = "completion";
  private static final String VERSION = "--version";

  private record Group(String heading, List<String> commands) {
    Group(String heading, String commands) {
      this(heading, List.of(commands.split(" ", -1)));
    }
  }

  private static final List<Group> GROUPS =
      List.of(
          new Group("Run nodes", "start start-nodes setup-disks create-node invite config"),
          new Group("Read and write", "put get head versions ls keys rm rollback table"),
          new Group(
              "Manage domains and access",
              "create domains replicas coding compression quota retention delete erase erasures token"),
          new Group("Move data", "import export cat tail notify"),
          new Group("Back up", "backup backups verify-backup restore abandon-restore"),
          new Group("Keep a second site", "mirror promote"),
          new Group(
              "Watch and change the cluster", "status jobs subscriptions ring scrub clock leave"),
          new Group("Recover from a loss", "forget accept-loss confirm-recovery salvage"),
          new Group("Verify", "prove check-proof verify info"),
          new Group("Set up a shell", COMPLETION));

  private static final List<String> NAMES =
      GROUPS.stream().flatMap(group -> group.commands().stream()).toList();

  static {
    // Picocli would open every jar on the class path to look for Groovy.
    System.setProperty("picocli.disable.closures", "true");
    // No option has such a type, and their classes are slow to initialize.
    System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
  }

  public static void main(String[] args) {
    EscapingStream.install();
    Preloading.start(List.of(args));
    try {
      int code = ringo(args).execute(args);
      if (code == ExitCode.OK && StandardOutput.isTruncated()) {
        System.err.println(
            "ringo: the output is truncated because writing failed; the disk may be full");
        code = ExitCode.FAILED;
      }
      System.exit(code);
    } catch (Throwable e) {
      // A thread that still runs would keep a broken node alive.
      e.printStackTrace();
      System.exit(ExitCode.FAILED);
    }
  }

  /** Creates the command line. Loads only the named command, as loading all takes much longer. */
  public static CommandLine ringo(String... arguments) {
    CommandLine line = new CommandLine(new Main());
    line.getCommandSpec()
        .addOption(
            OptionSpec.builder(VERSION)
                .versionHelp(true)
                .description("Prints the versions of Ringo and of Java.")
                .build());
    neededFor(arguments).forEach(name -> line.addSubcommand(name, command(name)));
    line.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
    line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, Main::groupedCommands);
    return configured(line);
  }

  private static String groupedCommands(CommandLine.Help help) {
    StringBuilder text = new StringBuilder();
    for (Group group : GROUPS) {
      Map<String, CommandLine.Help> commands = new LinkedHashMap<>(help.subcommands());
      commands.keySet().retainAll(group.commands());
      if (!commands.isEmpty()) {
        text.append("%n%s:%n".formatted(group.heading())).append(help.commandList(commands));
      }
    }
    return text.toString();
  }

  private static List<String> neededFor(String... arguments) {
    String first = arguments.length == 0 ? "" : arguments[0];
    if (first.equals(VERSION)) {
      return List.of();
    }
    return NAMES.contains(first) && !first.equals(COMPLETION) ? List.of(first) : NAMES;
  }

  private static Object command(String name) {
    return switch (name) {
      case "start" -> StartCommand.class;
      case "start-nodes" -> StartNodesCommand.class;
      case "setup-disks" -> SetupDisksCommand.class;
      case "config" -> ConfigCommand.class;
      case "table" -> TableCommand.class;
      case "token" -> TokenCommand.class;
      case "import" -> ImportCommand.class;
      case "export" -> ExportCommand.class;
      case "notify" -> NotifyCommand.class;
      case "backup" -> BackupCommand.class;
      case "restore" -> RestoreCommand.class;
      case "mirror" -> MirrorCommand.class;
      case "promote" -> method(PromoteCommand.class, name);
      case "salvage" -> SalvageCommand.class;
      case "prove" -> ProveCommand.class;
      case "check-proof" -> CheckProofCommand.class;
      case "verify" -> VerifyCommand.class;
      case COMPLETION -> CompletionCommand.class;
      case "create-node" -> method(DirectoryCommands.class, "createNode");
      case "invite", "info" -> method(DirectoryCommands.class, name);
      case "abandon-restore" -> AbandonRestoreCommand.class;
      case "backups" -> method(ReadBackupCommands.class, name);
      case "verify-backup" -> method(ReadBackupCommands.class, "verify");
      case "cat", "tail" -> method(ReadCommands.class, name);
      case "erase", "erasures" -> method(ErasureCommands.class, name);
      case "compression" -> method(CompressionCommand.class, name);
      case "coding" -> method(CodingCommand.class, name);
      case "jobs" -> method(JobsCommand.class, name);
      case "subscriptions" -> method(SubscriptionsCommand.class, name);
      case "rollback" -> method(RollbackCommand.class, name);
      case "quota" -> method(QuotaCommand.class, name);
      case "replicas" -> method(ReplicasCommand.class, name);
      case "versions" -> method(VersionsCommand.class, name);
      case "retention", "clock" -> method(RetentionCommands.class, name);
      case "accept-loss" -> method(ClusterCommands.class, "acceptLoss");
      case "confirm-recovery" -> method(ClusterCommands.class, "confirmRecovery");
      case "domains" -> method(DomainsCommand.class, name);
      case "status", "ring", "leave", "forget", "scrub" -> method(ClusterCommands.class, name);
      default -> method(DomainCommands.class, name);
    };
  }

  private static Object method(Class<?> commands, String name) {
    return CommandLine.getCommandMethods(commands, name).get(0);
  }

  public static CommandLine commandLine(Object command) {
    return configured(new CommandLine(command));
  }

  private static CommandLine configured(CommandLine line) {
    NodeLog.configure();
    IExecutionExceptionHandler onFailure =
        (exception, commandLine, parsed) -> {
          if (exception instanceof CommandFailure failure) {
            boolean isMissing = failure.code().equals("no-such-domain");
            report(
                commandLine,
                failure.getMessage() + (isMissing ? Mistakes.hintForName(commandLine) : ""));
            return failure.exitCode();
          }
          if (exception instanceof OutputClosedException) {
            return ExitCode.OK;
          }
          if (exception instanceof IOException failure) {
            report(commandLine, CommandFailure.reason(failure));
            return ExitCode.FAILED;
          }
          throw exception;
        };
    line.getCommandSpec()
        .addOption(
            OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .scopeType(ScopeType.INHERIT)
                .description("Prints this help.")
                .build());
    layOutHelp(line);
    return line.registerConverter(NodeId.class, converter(NodeId::parse))
        .registerConverter(Path.class, PathText::parse)
        .registerConverter(Endpoint.class, converter(Endpoint::parse))
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setAbbreviatedOptionsAllowed(false)
        .setExpandAtFiles(false)
        .setUsageHelpAutoWidth(true)
        .setParameterExceptionHandler((exception, args) -> onUsageError(exception))
        .setExecutionExceptionHandler(onFailure);
  }

  /** Adds a blank line after each description, and a heading before the examples. */
  private static void layOutHelp(CommandLine line) {
    UsageMessageSpec help = line.getCommandSpec().usageMessage();
    List<String> description = new ArrayList<>(List.of(help.description()));
    if (!description.isEmpty()) {
      // The list of commands shows only the first line of a description.
      description.addAll(0, List.of(description.remove(0).split("(?<=\\.) ", 2)));
    }
    description.add("");
    help.description(description.toArray(String[]::new));
    if (help.footer().length > 0) {
      help.footerHeading("%nExamples:%n");
    }
    line.getSubcommands().values().forEach(Main::layOutHelp);
  }

  private static <T> ITypeConverter<T> converter(Function<String, T> parser) {
    return text -> {
      try {
        return parser.apply(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    };
  }

  private static int onUsageError(ParameterException exception) {
    CommandLine commandLine = exception.getCommandLine();
    String name = commandLine.getCommandSpec().qualifiedName();
    report(
        commandLine,
        "%s%s ('%s --help' shows the usage)"
            .formatted(messageOf(exception), Mistakes.hintFor(exception), name));
    return ExitCode.USAGE;
  }

  private static String messageOf(ParameterException exception) {
    if (exception instanceof UnmatchedArgumentException unmatched
        && exception.getCommandLine().getParent() == null
        && !unmatched.isUnknownOption()) {
      return "'" + unmatched.getUnmatched().get(0) + "' is not a command";
    }
    return exception
        .getMessage()
        .replaceFirst("^Error: ", "")
        .replace("Missing required subcommand", "a command is missing");
  }

  private static void report(CommandLine commandLine, String message) {
    String line = Printable.line(message.replaceAll("\\s*\\R\\s*", " "));
    commandLine.getErr().println(commandLine.getCommandSpec().qualifiedName() + ": " + line);
  }
}
