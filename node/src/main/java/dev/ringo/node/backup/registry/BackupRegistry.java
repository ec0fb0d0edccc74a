package dev.ringo.node.backup.registry;

import dev.ringo.format.Digests;
import dev.ringo.format.backup.Encryption;
import dev.ringo.http.reply.ReplicaTotal;
import dev.ringo.http.reply.ReplyJson;
import dev.ringo.model.TableOptions;
import dev.ringo.node.backup.archive.Archive;
import dev.ringo.node.backup.archive.ErasureMark;
import dev.ringo.node.backup.archive.Location;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import dev.ringo.node.remote.Reply;
import dev.ringo.node.remote.Tables;
import dev.ringo.ring.BuiltInTables;
import dev.ringo.text.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A snapshot of the table {@code ringo.backups}, and its updates. The cluster has no access to its
 * backup targets, so the commands record them there. Each value is a {@link KnownTarget}, except
 * under the reserved keys.
 */
public final class BackupRegistry {

  static final Name TABLE_NAME = Name.of(BuiltInTables.BACKUPS.bytes());

  /** Followed by the hash of a restored domain's path, a dot and its creation id. */
  private static final String RESTORED = "restored.";

  /** Followed by the hash of the losses after which the operator confirmed the targets. */
  private static final String CONFIRMED = "confirmed.";

  /** Followed by the id of a target. */
  private static final String TOKENS = "tokens.";

  /** Older tokens serve targets that were put back to an earlier state, and rotated copies. */
  private static final int MAX_TOKENS = 100;

  private record Tokens(List<String> tokens) {}

  private final Cluster gateway;
  private final Map<String, List<String>> tokens = new HashMap<>();
  private final Map<String, KnownTarget> targets = new LinkedHashMap<>();
  private final NavigableMap<String, Long> versions = new TreeMap<>();
  private final UnfinishedRestores restores;

  private BackupRegistry(Cluster gateway, List<Tables.Line> table) {
    this.gateway = gateway;
    this.restores = UnfinishedRestores.in(table, gateway);
    table.forEach(this::add);
  }

  /** Reads the table. Later calls use the same retry policy. */
  public static BackupRegistry read(Cluster gateway) {
    return new BackupRegistry(gateway, linesOf(gateway));
  }

  static List<Tables.Line> linesOf(Cluster cluster) {
    // There is no table before the first backup.
    return CommandFailure.emptyIf(
            CommandFailure::isNotFound, () -> cluster.tables().entries(TABLE_NAME))
        .orElse(List.of());
  }

  private void add(Tables.Line entry) {
    String key = entry.path();
    List<String> lines = Reply.elements(new String(entry.bytes(), StandardCharsets.UTF_8));
    versions.put(key, entry.version());
    if (key.startsWith(TOKENS)) {
      tokens.put(key, Reply.as(lines.get(0), Tokens.class).tokens());
    } else if (!lines.isEmpty() && !key.equals(BuiltInTables.LAST_GOOD_BACKUP)) {
      targets.put(key, KnownTarget.of(key.replaceFirst("\\..*", ""), lines));
    }
  }

  public List<KnownTarget> targets() {
    return List.copyOf(targets.values());
  }

  public UnfinishedRestores restores() {
    return restores;
  }

  /**
   * Fails if the cluster knows backups at a location, but what is there now is no target that it
   * knows. An empty mount point would otherwise get a new backup, on the wrong disk.
   */
  public void requireNotVanished(Archive archive, Location location) throws IOException {
    Set<String> found = archive.ids();
    if (targets.values().stream().anyMatch(target -> target.location().equals(location))
        && targets.values().stream().noneMatch(target -> found.contains(target.id()))) {
      throw CommandFailure.failed(
          ("the earlier backups are not in %s: is its volume mounted? If you have deleted them, run"
                  + " 'ringo erasures --forget %s'. If they are on another disk, add --new-target")
              .formatted(location.name(), Shell.quote(location.name())));
    }
  }

  /** Whether the cluster has recorded backups at a target that has none, not even a part of one. */
  public boolean lacksRecordedBackups(Archive archive, Location location) throws IOException {
    return recordOf(archive, location).backups().stream().anyMatch(some -> some.number() > 0)
        && archive.backups().isEmpty()
        && archive.checkpoints().isEmpty();
  }

  /** Returns the id under which this cluster writes to a target or its copies, if it has one. */
  public Optional<String> clusterAt(String targetId) {
    return targets.values().stream()
        .filter(target -> target.id().equals(targetId) && !target.cluster().isEmpty())
        .map(KnownTarget::cluster)
        .findFirst();
  }

  /** Returns the record of a target, which has no backups if it is new. */
  public KnownTarget recordOf(Archive archive, Location location) throws IOException {
    String id = archive.id();
    Optional<KnownTarget> known = Optional.ofNullable(targets.get(keyOf(id, location)));
    return new KnownTarget(
        id,
        location,
        clusterAt(id).orElse(""),
        archive.encryption().map(Encryption::ledgerKey),
        known.map(KnownTarget::synced).orElse(ErasureMark.NONE),
        known.map(KnownTarget::shared).orElse(KnownTarget.Shared.NONE),
        known.map(KnownTarget::backups).orElse(List.of()));
  }

  /** A target at a second location may be a copy, so it does not replace the first. */
  private String keyOf(String id, Location location) {
    String ofCopy = id + "." + hash(location.name());
    boolean isElsewhere =
        targets.containsKey(id) && !targets.get(id).location().name().equals(location.name());
    return isElsewhere || targets.containsKey(ofCopy) ? ofCopy : id;
  }

  public void put(KnownTarget target) {
    String key = keyOf(target.id(), target.location());
    put(key, target.toLines());
    targets.put(key, target);
  }

  private void put(String key, List<?> lines) {
    put(gateway, new Name(key), ReplyJson.write(lines));
  }

  /** Writes a value, and first creates the table if there is none. */
  static void put(Cluster cluster, Name key, byte[] value) {
    try {
      cluster.tables().put(TABLE_NAME, key, value);
    } catch (CommandFailure e) {
      if (!e.isNotFound()) {
        throw e;
      }
      cluster
          .tables()
          .create(
              TABLE_NAME,
              1,
              Optional.of(new ReplicaTotal(TableOptions.ALL_NODES)),
              Optional.empty());
      cluster.tables().put(TABLE_NAME, key, value);
    }
  }

  /** Updates a target unless a concurrent command has, whose record must not be lost. */
  public void putIfUnchanged(KnownTarget target) {
    String key = keyOf(target.id(), target.location());
    gateway
        .tables()
        .putIfVersion(
            TABLE_NAME, new Name(key), versions.get(key), ReplyJson.write(target.toLines()));
  }

  /** Records a backup without errors, for the cluster's health. */
  public void putLastGood(Instant started) {
    put(BuiltInTables.LAST_GOOD_BACKUP, List.of(Map.of("time", started.toString())));
  }

  /** Returns the tokens of this cluster's recent {@link Claims} in a target. */
  List<String> tokensAt(String targetId) {
    return tokens.getOrDefault(TOKENS + targetId, List.of());
  }

  /** Records and returns a new token. Those in use stay, however many backups fail after this. */
  public String newToken(String targetId, List<String> inUse) {
    String token = UUID.randomUUID().toString();
    List<String> recent =
        Stream.of(List.of(token), inUse, tokensAt(targetId))
            .flatMap(List::stream)
            .distinct()
            .limit(MAX_TOKENS)
            .toList();
    put(TOKENS + targetId, List.of(new Tokens(recent)));
    return token;
  }

  /** Records the creation id of a restored domain, which its erasures need after its deletion. */
  public void putRestored(String path, String creation) {
    String key = RESTORED + hash(path) + "." + creation;
    if (!versions.containsKey(key)) {
      put(key, List.of());
    }
  }

  /** Returns the creation ids of the domains that were restored under a path. */
  List<String> restoredAs(String path) {
    String prefix = RESTORED + hash(path) + ".";
    return versions.tailMap(prefix).keySet().stream()
        .takeWhile(key -> key.startsWith(prefix))
        .map(key -> key.substring(prefix.length()))
        .toList();
  }

  /** Removes the record of a target that was deleted. */
  public void forget(String location) {
    List<String> gone =
        targets.keySet().stream()
            .filter(key -> targets.get(key).location().name().equals(location))
            .toList();
    if (gone.isEmpty()) {
      throw CommandFailure.notFound(
          "no backups are known in " + location + ": use a location that 'ringo erasures' prints");
    }
    gone.forEach(key -> gateway.tables().delete(TABLE_NAME, new Name(key)));
  }

  /** Whether the table was dropped or may have lost writes since the last {@link #confirm}. */
  boolean mayHaveLostWrites() {
    return confirmationKey().filter(key -> !versions.containsKey(key)).isPresent();
  }

  /** Returns why the cluster may have targets that are not recorded. */
  Optional<String> doubt() {
    Listing listing = Listing.once(gateway);
    if (mayHaveLostWrites() || !listing.markers().isEmpty()) {
      return Optional.of(
          "the cluster may lack its record of some targets. Run 'ringo erasures --sync TARGET' for"
              + " each target, then 'ringo erasures --confirm-targets'");
    }
    return listing.isConfirmed() && NodeLosses.of(gateway).hasAllNodes()
        ? Optional.empty()
        : Optional.of("a node that does not answer may know of further targets");
  }

  /** Records the operator's statement that all targets are known. */
  public void confirm() {
    Listing.of(gateway).markers().forEach(new PendingTargets(gateway)::remove);
    confirmationKey().ifPresent(key -> put(key, List.of()));
  }

  private Optional<String> confirmationKey() {
    long drops = Listing.deletionsOf(TABLE_NAME.encoded(), gateway);
    String recoveries = NodeLosses.of(gateway).recoveries();
    return drops == 0 && recoveries.isEmpty()
        ? Optional.empty()
        : Optional.of(CONFIRMED + hash(drops + " " + recoveries));
  }

  static String hash(String text) {
    return HexFormat.of().formatHex(Digests.sha256().digest(text.getBytes(StandardCharsets.UTF_8)));
  }
}
