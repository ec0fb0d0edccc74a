package dev.ringo.node.backup;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Tells which backups may have the values of an erasure, and whether a restore omits them. */
final class BackupExposure {

  private final List<KnownTarget> targets;
  private final List<Map<?, ?>> erasures;
  private final Optional<String> doubt;
  private final Map<ErasureMark, Predicate<Map<?, ?>>> marks = new HashMap<>();

  private BackupExposure(
      List<KnownTarget> targets, List<Map<?, ?>> erasures, Optional<String> doubt) {
    this.targets = targets;
    this.erasures = erasures;
    this.doubt = doubt;
  }

  static BackupExposure of(
      BackupRegistry registry, List<KnownTarget> targets, ClusterErasures erasures)
      throws IOException {
    return new BackupExposure(targets, erasures.lines(), registry.doubt());
  }

  static BackupExposure unknown(CommandFailure cause) {
    return new BackupExposure(List.of(), List.of(), Optional.of(cause.getMessage()));
  }

  /** Returns why there may be backups besides those that are listed. */
  Optional<String> doubt() {
    return doubt;
  }

  /** Returns the fields of an erasure, and those that describe its backups. */
  Map<?, ?> annotate(Map<?, ?> erasure) {
    Map<Object, Object> fields = new LinkedHashMap<>(erasure);
    // The list of backups supersedes what the gateway said before the command synced them.
    fields.remove("backups_need_sync");
    fields.put("backups", backupsOf(erasure));
    doubt.ifPresent(reason -> fields.put("backups_unknown", reason));
    return fields;
  }

  /** Returns a phrase for each generation that may have the values. */
  List<String> describe(Map<?, ?> erasure) {
    return backupsOf(erasure).stream().map(BackupExposure::phraseOf).toList();
  }

  private List<Map<String, Object>> backupsOf(Map<?, ?> erasure) {
    List<Map<String, Object>> found = new ArrayList<>();
    for (KnownTarget target : targets) {
      for (KnownBackups backups : target.backups()) {
        if (!includes(backups.generation().start(), erasure)) {
          found.add(
              Json.object(
                  "target", target.location().name(),
                  "backups", backups.number(),
                  "first", backups.first(),
                  "last", backups.last(),
                  "synced", includes(target.synced(), erasure),
                  "omitted", includes(target.appliedTo(backups), erasure)));
        }
      }
    }
    return found;
  }

  private boolean includes(ErasureMark mark, Map<?, ?> erasure) {
    return marks.computeIfAbsent(mark, it -> it.among(erasures)).test(erasure);
  }

  private static String phraseOf(Map<String, Object> backups) {
    boolean isOne = backups.get("first").equals(backups.get("last"));
    return backups.get("target")
        + ": "
        + backups.get("first")
        + (isOne ? "" : " to " + backups.get("last") + ", " + backups.get("backups") + " in total")
        + outlookOf(backups);
  }

  private static String outlookOf(Map<String, Object> backups) {
    if (Boolean.TRUE.equals(backups.get("omitted"))) {
      return " (a restore omits them)";
    }
    return Boolean.TRUE.equals(backups.get("synced"))
        ? " (from another cluster: a restore can bring them back; see --all-clusters)"
        : " (not synced: a restore can bring them back)";
  }
}
