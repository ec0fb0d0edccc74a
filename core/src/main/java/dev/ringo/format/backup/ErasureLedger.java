package dev.ringo.format.backup;

import dev.ringo.format.Digests;
import dev.ringo.format.EntryId;
import dev.ringo.format.backup.BackupManifest.Dataset;
import dev.ringo.format.file.Erasure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The erasures of a target. Each applies to all backups of the domain in which it was made, and
 * within its scopes to other domains of that name. Ledgers can be merged in any order. A ledger is
 * stored as a {@link BackupManifest} without objects. Not thread-safe.
 *
 * @param seconds by erasure id, the epoch second up to which the key's values were erased
 * @param creations by a domain's path, its creation ids in hex. They salt the key hashes, and each
 *     restore of a domain adds one
 * @param scopes by erasure id, a space and a cluster id or {@link #ALL_CLUSTERS}, the time in the
 *     name of the last backup in the scope
 */
public record ErasureLedger(
    SortedMap<String, Long> seconds, Map<String, Set<String>> creations, Map<String, String> scopes)
    implements Serializable {

  /** The folder of a target whose files add up to its ledger. */
  public static final String FOLDER = "erasures";

  /** Stands for every cluster id in a scope. */
  public static final String ALL_CLUSTERS = "*";

  /**
   * A domain in a backup.
   *
   * @param creation its creation id in hex
   * @param cluster the id of the cluster that wrote the backup; empty if it is unknown
   * @param backup the time in the name of the backup
   */
  public record Source(String path, String creation, String cluster, String backup)
      implements Serializable {}

  public ErasureLedger() {
    this(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
  }

  /** Adds erasures, given like {@link #seconds}. */
  public void addErasures(Map<String, Long> erasures) {
    erasures.forEach((hash, second) -> seconds.merge(hash, second, Math::max));
  }

  public void addCreation(String path, String creation) {
    creations.computeIfAbsent(path, any -> new TreeSet<>()).add(creation);
  }

  /** Adds the creation id of a domain, given its line in a stored ledger. */
  private void addDomain(Map<?, ?> fields) {
    if (fields.get("creation") instanceof String creation) {
      addCreation(String.valueOf(fields.get("path")), creation);
    }
  }

  /** Returns a copy whose erasures also apply to a cluster's backups up to the given one. */
  public ErasureLedger scopedTo(String cluster, String lastBackup) {
    ErasureLedger scoped = new ErasureLedger();
    scoped.addAll(this);
    seconds.keySet().forEach(hash -> scoped.addScope(hash + " " + cluster, lastBackup));
    return scoped;
  }

  /**
   * Every backup repeats the erasures of its cluster, which must not extend them to domains that
   * were created since. Only the operator extends a scope.
   */
  private void addScope(String scope, String lastBackup) {
    Comparator<String> order =
        scope.endsWith(ALL_CLUSTERS) ? Comparator.reverseOrder() : Comparator.naturalOrder();
    scopes.merge(scope, lastBackup, BinaryOperator.minBy(order));
  }

  public void addAll(ErasureLedger other) {
    other.scopes.forEach(this::addScope);
    addErasures(other.seconds);
    other.creations.forEach((path, all) -> all.forEach(creation -> addCreation(path, creation)));
  }

  /**
   * Adds a file of {@link #FOLDER}.
   *
   * @param name ends with the SHA-256 of the file
   * @param key the ledger key of an encrypted target
   * @return false if the file was ignored: there is a key, but anybody could have written the file
   * @throws IOException if the file is damaged or the key does not fit
   */
  public boolean addFile(String name, byte[] file, Optional<Encryption> key) throws IOException {
    if (!name.endsWith(HexFormat.of().formatHex(Digests.sha256().digest(file)))) {
      throw new IOException(
          name + " is damaged: delete it, and run 'ringo erasures --sync' on the erasing cluster");
    } else if (key.isPresent() && file.length > 0 && file[0] == '{') {
      return false;
    }
    InputStream decoded =
        Encryption.decode(
            new ByteArrayInputStream(file),
            () ->
                key.orElseThrow(() -> new IOException(name + " is encrypted: pass the key file")));
    BackupManifest stored = BackupManifest.read(name, decoded);
    addErasures(stored.erased());
    stored.origin().forEach((scope, last) -> addScope(scope.toString(), last.toString()));
    stored.datasets().forEach(dataset -> addDomain(dataset.fields()));
    return true;
  }

  /** Whether an entry of a domain may have been erased, by itself or with its key. */
  public boolean isErased(Source source, byte[] key, EntryId entry) {
    return isErased(
        source,
        key,
        entry,
        other ->
            Stream.concat(erasuresOf(other, key, entry), erasuresOfAliases(other, key, entry)));
  }

  private boolean isErased(
      Source source, byte[] key, EntryId entry, Function<String, Stream<String>> inOtherCreation) {
    return isErasedIn(source.creation(), key, entry)
        || creations.getOrDefault(source.path(), Set.of()).stream()
            .filter(other -> !other.equals(source.creation()))
            .flatMap(inOtherCreation)
            .anyMatch(
                id -> covers(id, source.cluster(), source) || covers(id, ALL_CLUSTERS, source));
  }

  /**
   * Like {@link #isErased}, but ignores a version that was erased under another id, as several
   * entries can match that id.
   */
  public boolean isCertainlyErased(Source source, byte[] key, EntryId entry) {
    return isErased(source, key, entry, other -> erasuresOf(other, key, entry));
  }

  /** Like {@link #isErased}, but only for erasures in the domain with this creation id. */
  public boolean isErasedIn(String creation, byte[] key, EntryId entry) {
    return erasuresOf(creation, key, entry).findAny().isPresent();
  }

  /**
   * Like {@link #isErasedIn}, but also under the ids that a restore may have given to the entry.
   */
  public boolean mayBeErasedIn(String creation, byte[] key, EntryId entry) {
    return isErasedIn(creation, key, entry)
        || erasuresOfAliases(creation, key, entry).findAny().isPresent();
  }

  /**
   * Whether a version of the key was erased after an entry was written, and may be a retry of its
   * put.
   */
  public boolean mayHaveErasedRetry(String creation, byte[] key, EntryId entry) {
    if (seconds.isEmpty() || creation.isEmpty()) {
      return false;
    }
    String hash = hash(creation, key);
    return seconds.subMap(hash, hash + Character.MAX_VALUE).values().stream()
        .anyMatch(upTo -> entry.seconds() <= upTo);
  }

  /** Returns the ids of the erasures that cover an entry. */
  private Stream<String> erasuresOf(String creation, byte[] key, EntryId entry) {
    if (seconds.isEmpty() || creation.isEmpty()) {
      return Stream.empty();
    }
    String hash = hash(creation, key);
    return Stream.of(hash, Erasure.idOf(hash, entry))
        .filter(id -> entry.seconds() <= seconds.getOrDefault(id, -1L));
  }

  /** Returns the ids of the erasures of versions whose id a restore may have given to an entry. */
  private Stream<String> erasuresOfAliases(String creation, byte[] key, EntryId entry) {
    if (seconds.isEmpty() || creation.isEmpty()) {
      return Stream.empty();
    }
    String hash = hash(creation, key);
    return seconds.subMap(hash, hash + Character.MAX_VALUE).keySet().stream()
        .filter(id -> Erasure.entryIn(id).filter(entry::mayBeAliasOf).isPresent());
  }

  private boolean covers(String hash, String cluster, Source source) {
    return source.backup().compareTo(scopes.getOrDefault(hash + " " + cluster, "")) <= 0;
  }

  private static String hash(String creation, byte[] key) {
    return Erasure.hash(Long.parseUnsignedLong(creation, 16), key);
  }

  /** Writes the ledger, and leaves the stream open. */
  public void writeTo(OutputStream out) throws IOException {
    List<Dataset> domains = new ArrayList<>();
    creations.forEach(
        (path, all) ->
            all.stream()
                .map(creation -> new TreeMap<>(Map.of("path", path, "creation", creation)))
                .forEach(fields -> domains.add(new Dataset(fields, List.of()))));
    new BackupManifest(Instant.EPOCH, seconds, List.of(), scopes, domains).writeTo(out);
  }
}
