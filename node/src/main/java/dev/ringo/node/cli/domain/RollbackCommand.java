package dev.ringo.node.cli.domain;

import dev.ringo.http.reply.ReplyJson;
import dev.ringo.http.reply.RollbackReply;
import dev.ringo.http.reply.RollbackReply.Action;
import dev.ringo.node.cli.ClusterOptions;
import dev.ringo.node.cli.JsonOption;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import dev.ringo.node.remote.RetryPolicy;
import dev.ringo.node.remote.data.Rollback;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command that undoes the changes to a versioned bucket since a time. */
public final class RollbackCommand {

  private RollbackCommand() {}

  @Command(
      name = "rollback",
      description =
          "Makes the keys of a versioned bucket read as they did at a time. It adds copies of old"
              + " versions and delete markers, removes nothing, and can be repeated. Exits with 1"
              + " if a key cannot be rolled back, or if there are changes and --yes is missing.",
      footer = "  ringo rollback photos/2026/ --to 2026-12-01T08:00:00Z --yes")
  static void rollback(
      @Parameters(
              paramLabel = "BUCKET[/PREFIX]",
              description = "A bucket, or only its keys that begin with a prefix.")
          String target,
      @Option(
              names = "--to",
              required = true,
              paramLabel = "TIME",
              description = "A time with its zone, such as 2026-12-01T08:00:00Z.")
          String time,
      @Option(names = "--yes", description = "Does it. Without this, it only prints the changes.")
          boolean isConfirmed,
      @Mixin ClusterOptions connection,
      @Mixin JsonOption json) {
    String[] parts = target.split("/", 2);
    Cluster cluster = connection.cluster();
    Rollback rollback =
        new Rollback(
            isConfirmed ? cluster.with(RetryPolicy.DEFAULT) : cluster,
            Name.typed("bucket name", parts[0]),
            Name.typedIfAny("prefix", parts.length < 2 || parts[1].isEmpty() ? null : parts[1]),
            Name.typed("time", time));
    Map<Action, Long> counts = new EnumMap<>(Action.class);
    List.of(Action.values()).forEach(action -> counts.put(action, 0L));
    Optional<String> token = Optional.empty();
    RollbackReply page;
    do {
      page = rollback.page(token, !isConfirmed);
      for (RollbackReply.Key key : page.keys()) {
        counts.merge(key.action(), 1L, Long::sum);
        json.report(lineOf(key), ReplyJson.fields(key));
      }
      token = page.next();
    } while (token.isPresent());
    conclude(counts, page.warning(), isConfirmed, json);
  }

  private static String lineOf(RollbackReply.Key key) {
    return "%-7s  %s%s"
        .formatted(
            key.action().name().toLowerCase(Locale.ROOT),
            Name.display(key.key(), key.path()),
            key.message().map(it -> "  (" + it + ")").orElse(""));
  }

  private static void conclude(
      Map<Action, Long> counts, Optional<String> warning, boolean isConfirmed, JsonOption json) {
    long left = counts.get(Action.LOST) + counts.get(Action.FAILED);
    if (!json.isEnabled()) {
      System.out.printf(
          isConfirmed
              ? "rolled back: %s keys restored, %s deleted, %s not possible%n"
              : "would roll back: %s keys to restore, %s to delete, %s not possible%n",
          counts.get(Action.RESTORE),
          counts.get(Action.DELETE),
          left);
    }
    warning.ifPresent(text -> System.err.println("warning: " + text));
    if (!isConfirmed && counts.get(Action.RESTORE) + counts.get(Action.DELETE) > 0) {
      throw CommandFailure.unconfirmed("roll back");
    } else if (left > 0) {
      throw CommandFailure.failed(left + " keys cannot be rolled back, and stay as they are");
    } else if (warning.isPresent()) {
      throw CommandFailure.failed("the rollback may be incomplete");
    }
  }
}
