package dev.ringo.node.cli;

import dev.ringo.http.management.Status;
import dev.ringo.http.reply.HealthReply;
import dev.ringo.monitoring.IndexProgress;
import dev.ringo.text.Printable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Formats the background work in a health reply. There is no line if there is nothing to say. */
public final class ProgressLines {

  private ProgressLines() {}

  public static Optional<String> rebuild(HealthReply.Rebuild rebuild) {
    long replicas = rebuild.replicasLeft();
    if (replicas == 0) {
      return Optional.empty();
    }
    String pace =
        rebuild.secondsLeft().isPresent()
            ? "%s/s, about %s to go"
                .formatted(
                    bytes(rebuild.bytesPerSecond()),
                    time(Duration.ofSeconds(rebuild.secondsLeft().get())))
            : "time unknown";
    return Optional.of(
        String.format(
            Locale.ROOT,
            "rebuild: %,d %s (%s) left, %s",
            replicas,
            replicas == 1 ? "replica" : "replicas",
            bytes(rebuild.bytesLeft()),
            pace));
  }

  public static List<String> countChanges(HealthReply.Rebuild rebuild) {
    return rebuild.countChanges().stream().map(ProgressLines::countChange).toList();
  }

  private static String countChange(HealthReply.CountChange change) {
    long chunks = change.chunksLeft();
    return String.format(
        Locale.ROOT,
        "replica count: %s to %d, %,d %s left",
        change.domain(),
        change.replicas(),
        chunks,
        chunks == 1 ? "chunk" : "chunks");
  }

  public static Optional<String> index(IndexProgress index) {
    long indexed = index.indexed();
    long total = indexed + index.pending();
    if (total == 0) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "index: %,d of %,d sealed replicas (%d%%), %,d entries, %s",
            indexed,
            total,
            100 * indexed / total,
            index.entries(),
            bytes(index.bytes())));
  }

  public static String backup(HealthReply.Backup backup) {
    Duration age = Duration.ofSeconds(backup.ageSeconds());
    return "last good backup: %s, %s %s"
        .formatted(backup.time(), time(age.abs()), age.isNegative() ? "in the future" : "ago");
  }

  public static List<String> standby(HealthReply.Standby standby) {
    List<String> lines = new ArrayList<>();
    String lag =
        standby
            .lagSeconds()
            .map(seconds -> "has a lag of " + time(Duration.ofSeconds(Math.round(seconds))))
            .orElse("has never been level with its source");
    if (standby.domains() > 0) {
      String name = standby.slowest().map(it -> ", " + it + ",").orElse("");
      lines.add("standbys: %d; the slowest%s %s".formatted(standby.domains(), name, lag));
    }
    if (standby.incomplete() > 0 && standby.lagSeconds().isPresent()) {
      lines.add("standbys that have never been level: " + standby.incomplete());
    }
    standby.warning().ifPresent(text -> lines.add("warning: " + text));
    standby
        .problems()
        .forEach(it -> lines.add("mirror stopped: " + it.domain() + ": " + it.reason()));
    if (standby.stopped() > standby.problems().size()) {
      lines.add("mirror stopped: " + (standby.stopped() - standby.problems().size()) + " more");
    }
    return lines;
  }

  /** Formats a size such as {@code 1.5 GiB}. */
  public static String bytes(long bytes) {
    return bytes < 1024 ? bytes + " B" : Status.size(bytes).replaceFirst("\\D$", " $0iB");
  }

  private static String time(Duration time) {
    if (time.toHours() > 0) {
      return time.toHours() + " h " + time.toMinutesPart() + " min";
    }
    return time.toMinutes() > 1 ? time.toMinutes() + " min" : time.toSeconds() + " s";
  }

  public static String restore(HealthReply.Restore restore) {
    return Printable.line(
        "unfinished restore: %s, from the backup of %s. Unless it is running, run it again, or give it up: %s"
            .formatted(restore.domain(), restore.backup(), restore.abandon()));
  }
}
