package dev.ringo.node.cli.remote;

import dev.ringo.http.management.Status;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Formats the background work in a health reply. There is no line if there is nothing to say. */
final class ProgressLines {

  private ProgressLines() {}

  static Optional<String> rebuild(Map<?, ?> rebuild) {
    long replicas = Reply.number(rebuild, "replicas_left");
    if (replicas == 0) {
      return Optional.empty();
    }
    String pace =
        rebuild.containsKey("seconds_left")
            ? "%s/s, about %s to go"
                .formatted(
                    bytes(Reply.number(rebuild, "bytes_per_second")),
                    time(Duration.ofSeconds(Reply.number(rebuild, "seconds_left"))))
            : "time unknown";
    return Optional.of(
        String.format(
            Locale.ROOT,
            "rebuild: %,d %s (%s) left, %s",
            replicas,
            replicas == 1 ? "replica" : "replicas",
            bytes(Reply.number(rebuild, "bytes_left")),
            pace));
  }

  static List<String> countChanges(Map<?, ?> rebuild) {
    return rebuild.get("count_changes") instanceof List<?> changes
        ? changes.stream().map(change -> countChange(Reply.map(change))).toList()
        : List.of();
  }

  private static String countChange(Map<?, ?> change) {
    long chunks = Reply.number(change, "chunks_left");
    return String.format(
        Locale.ROOT,
        "replica count: %s to %d, %,d %s left",
        change.get("domain"),
        Reply.number(change, "replicas"),
        chunks,
        chunks == 1 ? "chunk" : "chunks");
  }

  static Optional<String> index(Map<?, ?> index) {
    long indexed = Reply.number(index, "indexed");
    long total = indexed + Reply.number(index, "pending");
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
            Reply.number(index, "entries"),
            bytes(Reply.number(index, "bytes"))));
  }

  static String backup(Map<?, ?> backup) {
    Duration age = Duration.ofSeconds(Reply.number(backup, "age_seconds"));
    return "last good backup: %s, %s %s"
        .formatted(backup.get("time"), time(age.abs()), age.isNegative() ? "in the future" : "ago");
  }

  /** Formats a size such as {@code 1.5 GiB}. */
  static String bytes(long bytes) {
    return bytes < 1024 ? bytes + " B" : Status.size(bytes).replaceFirst("\\D$", " $0iB");
  }

  private static String time(Duration time) {
    if (time.toHours() > 0) {
      return time.toHours() + " h " + time.toMinutesPart() + " min";
    }
    return time.toMinutes() > 1 ? time.toMinutes() + " min" : time.toSeconds() + " s";
  }
}
