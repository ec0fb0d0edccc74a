package dev.ringo.node.backup;

import dev.ringo.format.backup.ErasureLedger;
import dev.ringo.node.cli.Json;
import dev.ringo.node.cli.remote.Reply;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A cluster's record of a backup target. It is stored as a JSON array with an object for each
 * generation, the first of which also describes the target.
 *
 * @param id see {@link Archive#id}; a copy of a target has the same one
 * @param cluster the id under which this cluster writes to it; empty if it has not
 * @param ledgerKey see {@link Encryption#ledgerKey}; empty if the target is not encrypted
 * @param synced the erasures that its ledger has
 * @param shared the erasures that also apply to the backups of other clusters
 */
record KnownTarget(
    String id,
    Location location,
    String cluster,
    Optional<String> ledgerKey,
    ErasureMark synced,
    Shared shared,
    List<KnownBackups> backups) {

  /** Erasures that apply to all backups up to the one with the time {@code lastBackup}. */
  record Shared(ErasureMark erasures, String lastBackup) {
    static final Shared NONE = new Shared(ErasureMark.NONE, "");
  }

  /** Returns the erasures that a restore of some backups is known to apply. */
  ErasureMark appliedTo(KnownBackups some) {
    boolean isOwn = !cluster.isEmpty() && cluster.equals(some.generation().cluster());
    if (isOwn || some.number() == 0) {
      return synced;
    }
    return some.last().compareTo(shared.lastBackup()) <= 0 ? shared.erasures() : ErasureMark.NONE;
  }

  /** Extends the cluster's erasures to the backups that it has written so far. */
  ErasureLedger scope(ErasureLedger erasures, Archive archive) throws IOException {
    return cluster.isEmpty() ? erasures : erasures.scopedTo(cluster, archive.lastTime());
  }

  KnownTarget with(Shared erasures) {
    return new KnownTarget(id, location, cluster, ledgerKey, synced, erasures, backups);
  }

  KnownTarget with(ErasureMark mark) {
    return new KnownTarget(id, location, cluster, ledgerKey, mark, shared, backups);
  }

  KnownTarget with(List<KnownBackups> all) {
    return new KnownTarget(id, location, cluster, ledgerKey, synced, shared, all);
  }

  KnownTarget writtenBy(String clusterId) {
    return new KnownTarget(id, location, clusterId, ledgerKey, synced, shared, backups);
  }

  /** Adds backups, and keeps the record of other generations, which may have loose objects. */
  KnownTarget plus(List<KnownBackups> more) {
    Map<ErasureMark, KnownBackups> all = new LinkedHashMap<>();
    backups.forEach(some -> all.put(some.generation().start(), some));
    more.forEach(some -> all.put(some.generation().start(), some));
    return with(List.copyOf(all.values()));
  }

  /** Replaces the backups with those of an archive, including interrupted ones. */
  KnownTarget asIn(Archive archive) throws IOException {
    List<KnownBackups> all = archive.known();
    archive.checkpoints().stream()
        .map(Backup::generation)
        .distinct()
        .forEach(
            generation -> all.add(new KnownBackups(generation, "interrupted", "interrupted", 0)));
    if (archive.store().mayRetainDeleted(Archive.OBJECTS)) {
      all.add(KnownBackups.NONCURRENT);
    }
    return with(all);
  }

  List<Map<String, Object>> toLines() {
    List<Map<String, Object>> lines = backups.stream().map(this::lineOf).toList();
    if (!lines.isEmpty()) {
      Map<String, Object> first = lines.get(0);
      first.put("cluster", cluster);
      first.put("synced_until", synced.time().toString());
      first.put("synced", synced.digest());
      first.put("shared_until", shared.erasures().time().toString());
      first.put("shared", shared.erasures().digest());
      first.put("shared_last", shared.lastBackup());
      location.endpoint().ifPresent(endpoint -> first.put("endpoint", endpoint.toString()));
      ledgerKey.ifPresent(key -> first.put("ledger_key", key));
    }
    return lines;
  }

  private Map<String, Object> lineOf(KnownBackups some) {
    return Json.object(
        "target", location.name(),
        "writer", some.generation().cluster(),
        "begin", some.generation().begin().toString(),
        "erasures", some.generation().start().digest(),
        "first", some.first(),
        "last", some.last(),
        "number", some.number());
  }

  static KnownTarget of(String id, List<?> lines) {
    Map<?, ?> first = Reply.map(lines.get(0));
    return new KnownTarget(
        id,
        new Location(Reply.text(first, "target"), field(first, "endpoint").map(URI::create)),
        Reply.text(first, "cluster"),
        field(first, "ledger_key"),
        mark(first, "synced_until", "synced"),
        new Shared(mark(first, "shared_until", "shared"), Reply.text(first, "shared_last")),
        lines.stream().map(line -> backupsOf(Reply.map(line))).toList());
  }

  private static KnownBackups backupsOf(Map<?, ?> line) {
    return new KnownBackups(
        new Generation(Reply.text(line, "writer"), mark(line, "begin", "erasures")),
        Reply.text(line, "first"),
        Reply.text(line, "last"),
        Reply.number(line, "number"));
  }

  private static ErasureMark mark(Map<?, ?> line, String time, String digest) {
    return new ErasureMark(Instant.parse(Reply.text(line, time)), Reply.text(line, digest));
  }

  private static Optional<String> field(Map<?, ?> line, String name) {
    return Optional.ofNullable(line.get(name)).map(Object::toString);
  }
}
