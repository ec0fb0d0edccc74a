package dev.ringo.format.backup;

import dev.ringo.format.Digests;
import dev.ringo.format.backup.BackupManifest.Dataset;
import dev.ringo.format.file.Erasure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The erasures that apply to all backups of a target, including those made before them. It only
 * grows, so ledgers can be merged in any order. It is stored as a {@link BackupManifest} without
 * objects. Not thread-safe.
 *
 * @param seconds by key hash, the epoch second up to which the key's values were erased
 * @param creations by a domain's path, its creation ids in hex. They salt the key hashes, and each
 *     restore of a domain adds one
 */
public record ErasureLedger(Map<String, Long> seconds, Map<String, Set<String>> creations)
    implements Serializable {

  /** The folder of a target whose files add up to its ledger. */
  public static final String FOLDER = "erasures";

  public ErasureLedger() {
    this(new TreeMap<>(), new TreeMap<>());
  }

  /** Adds erasures, given like {@link #seconds}. */
  public void addErasures(Map<String, Long> erasures) {
    erasures.forEach((hash, second) -> seconds.merge(hash, second, Math::max));
  }

  public void addCreation(String path, String creation) {
    creations.computeIfAbsent(path, any -> new TreeSet<>()).add(creation);
  }

  /** Adds the creation id of a domain, given its line in a listing or manifest. Ignores tables. */
  public void addDomain(Map<?, ?> fields) {
    if (!fields.containsKey("table") && fields.get("creation") instanceof String creation) {
      addCreation(String.valueOf(fields.get("path")), creation);
    }
  }

  public void addAll(ErasureLedger other) {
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
    stored.datasets().forEach(dataset -> addDomain(dataset.fields()));
    return true;
  }

  /** Whether an entry of a domain was erased, given its key and the epoch second in its id. */
  public boolean isErased(String path, byte[] key, long second) {
    return !seconds.isEmpty()
        && creations.containsKey(path)
        && creations.get(path).stream()
            .map(creation -> Erasure.hash(Long.parseUnsignedLong(creation, 16), key))
            .anyMatch(hash -> second <= seconds.getOrDefault(hash, -1L));
  }

  /** Writes the ledger, and leaves the stream open. */
  public void writeTo(OutputStream out) throws IOException {
    List<Dataset> domains = new ArrayList<>();
    creations.forEach(
        (path, all) ->
            all.stream()
                .map(creation -> new TreeMap<>(Map.of("path", path, "creation", creation)))
                .forEach(fields -> domains.add(new Dataset(fields, List.of()))));
    new BackupManifest(Instant.EPOCH, seconds, List.of(), Map.of(), domains).writeTo(out);
  }
}
