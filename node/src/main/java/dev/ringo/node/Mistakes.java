package dev.ringo.node;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Hints for arguments that were meant for another command, as text to append to an error. */
final class Mistakes {
  private Mistakes() {}

  static String hintFor(ParameterException error) {
    CommandLine command = error.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    String hint = "";
    if (error instanceof UnmatchedArgumentException extra && !extra.isUnknownOption()) {
      hint = command.getParent() == null ? forUnknown(extra) : forTooMany(name);
    } else if (error instanceof MissingParameterException missing
        && missing.getMissing().stream().allMatch(it -> it.isPositional())) {
      String split = hintForName(command);
      if (!split.isEmpty()) {
        return split;
      }
      hint = forTooFew(name);
    }
    return hint.isEmpty() ? "" : "; " + hint;
  }

  /** Recognizes the names of other tools, which have a bucket and a key in one argument. */
  static String hintForName(CommandLine command) {
    List<PositionalParamSpec> parameters = command.getCommandSpec().positionalParameters();
    boolean hasSlash =
        parameters.size() > 1
            && parameters.get(0).originalStringValues().stream().anyMatch(it -> it.contains("/"));
    return hasSlash && List.of("DOMAIN", "BUCKET", "TABLE").contains(parameters.get(0).paramLabel())
        ? "; give the name without s3:// or a slash, and any key as the next argument"
        : "";
  }

  private static String forUnknown(UnmatchedArgumentException error) {
    return switch (error.getUnmatched().get(0)) {
      case "mb", "mkdir" -> "'ringo create NAME --unversioned' creates a bucket";
      case "rb", "rmdir", "drop" -> "'ringo delete' deletes a bucket or domain";
      case "del", "remove" -> "'ringo rm' deletes an object, and 'ringo delete' a bucket";
      case "cp", "upload", "download" -> "'ringo put' and 'ringo get' copy one file";
      case "sync" -> "'ringo import' and 'ringo export' copy a directory";
      case "list", "buckets" -> "'ringo ls' lists buckets and keys";
      case "stat" -> "'ringo head' describes a value";
      default ->
          error.getSuggestions().stream()
              .findFirst()
              .map(similar -> "did you mean '" + similar + "'?")
              .orElse("");
    };
  }

  private static String forTooMany(String command) {
    return switch (command) {
      case "ringo delete" -> "this deletes a whole bucket: 'ringo rm BUCKET KEY' deletes an object";
      case "ringo tail" -> "'ringo get DOMAIN KEY' prints one value";
      case "ringo get" -> "to write a file, add '> FILE'";
      case "ringo table drop" -> "'ringo table delete TABLE KEY' deletes a key";
      case "ringo table ls" -> "'ringo table keys TABLE' lists its keys";
      case "ringo table cat" -> "'ringo table get TABLE KEY' prints one value";
      default -> "";
    };
  }

  private static String forTooFew(String command) {
    return switch (command) {
      case "ringo rm", "ringo erase" -> "'ringo delete' deletes a whole bucket or domain";
      case "ringo get", "ringo head", "ringo versions" -> "'ringo ls BUCKET' lists its keys";
      case "ringo keys" -> "'ringo ls' lists the buckets and domains";
      case "ringo table delete" -> "'ringo table drop' deletes a whole table";
      default -> "";
    };
  }
}
