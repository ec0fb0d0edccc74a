package dev.ringo.reader;

import dev.ringo.format.FrameDecoder;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.backup.Encryption;
import dev.ringo.format.file.Erasure;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * An object of a backup, whose format {@code docs/decisions/0019-backup.md} lays down.
 *
 * @param keyFile the file with the key that decrypts it; empty if there is none
 * @param erased the keys that were erased before the backup, and may still be in the object
 */
record BackupPart(String file, long count, String keyFile, Erased erased) implements Part {

  private static final String BACKUPS = "backups";

  private static final String SHA = "\\p{XDigit}{64}";

  /** The name of a backup's list: its time and its SHA-256. */
  private static final String LIST = "[\\dTZ:.-]+-" + SHA;

  /** The end of a domain that the backup could not read. */
  private record Lacking(String message) implements Part {

    @Override
    public Stream<Entry> entries(Consumer<String> missing) {
      missing.accept(message);
      return Stream.empty();
    }
  }

  /**
   * Erased keys.
   *
   * @param creation the random number of the domain's creation
   * @param seconds the time of each erasure, by the hash of the key
   */
  record Erased(long creation, HashMap<String, Number> seconds) implements Serializable {

    boolean has(Frame entry) {
      Number time = seconds.isEmpty() ? null : seconds.get(Erasure.hash(creation, entry.key()));
      return time != null && entry.id().seconds() <= time.longValue();
    }
  }

  static boolean isIn(Path path) {
    return Files.isDirectory(path.resolve(BACKUPS));
  }

  /** Returns the objects of a domain in the newest backup. */
  static List<Part> of(String domain, Path directory, String keyFile) throws IOException {
    Path newest;
    try (Stream<Path> backups = Files.list(directory.resolve(BACKUPS))) {
      newest =
          backups
              .filter(file -> file.getFileName().toString().matches(LIST))
              .max(Path::compareTo)
              .orElseThrow(() -> new NoSuchFileException(directory + " has no complete backup"));
    }
    List<Part> parts = new ArrayList<>();
    HashMap<String, Number> seconds = new HashMap<>();
    Erased erased = new Erased(0, seconds);
    List<?> incomplete = List.of();
    Object path = null;
    boolean isWanted = false;
    for (String line : linesOf(newest, keyFile)) {
      Map<String, Object> fields = NodeFiles.parse(line, newest);
      if (fields.get("object") instanceof String object) {
        if (!object.matches(SHA)) {
          throw new IOException(newest + " names the object '" + object + "', which is not a SHA-256");
        } else if (isWanted) {
          String file = directory.resolve("objects").resolve(object).toString();
          long count = ((Number) fields.get("entries")).longValue();
          parts.add(new BackupPart(file, count, keyFile, erased));
        }
      } else if (fields.get("erased") instanceof Map<?, ?> times) {
        times.forEach((key, time) -> seconds.put((String) key, (Number) time));
        incomplete = fields.get("incomplete") instanceof List<?> paths ? paths : List.of();
      } else {
        isWanted = domain.equals(fields.get("domain")) && !Boolean.TRUE.equals(fields.get("table"));
        if (isWanted) {
          path = fields.get("path");
          erased = new Erased(Long.parseUnsignedLong((String) fields.get("creation"), 16), seconds);
        }
      }
    }
    if (path == null) {
      throw new NoSuchFileException(newest + " has no domain " + domain);
    }
    if (incomplete.contains(path)) {
      parts.add(new Lacking(newest + " is missing the last entries of " + domain));
    }
    return parts;
  }

  private static List<String> linesOf(Path file, String keyFile) throws IOException {
    try (InputStream bytes = Files.newInputStream(file)) {
      InputStream list =
          Encryption.list(
              file.toString(), trusted(file, bytes, keyFile), () -> encryptionOf(file, keyFile));
      return new String(list.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  private static InputStream open(Path file, String keyFile) throws IOException {
    InputStream bytes = Files.newInputStream(file);
    try {
      return Encryption.decoded(trusted(file, bytes, keyFile), () -> encryptionOf(file, keyFile));
    } catch (IOException e) {
      bytes.close();
      throw e;
    }
  }

  private static InputStream trusted(Path file, InputStream bytes, String keyFile)
      throws IOException {
    return keyFile.isEmpty() ? bytes : Encryption.required(file.toString(), bytes);
  }

  private static Encryption encryptionOf(Path file, String keyFile) throws IOException {
    if (keyFile.isEmpty()) {
      throw new IOException(file + " is encrypted: pass its key file to DomainReader.openBackup");
    }
    return Encryption.with(Path.of(keyFile));
  }

  @Override
  public Stream<Entry> entries(Consumer<String> missing) {
    return EntryStreams.of(new Frames(missing));
  }

  /** Reads frame after frame. The file ends with one that is no entry. */
  private final class Frames implements EntryStreams.Source {

    private final Consumer<String> missing;
    private Optional<InputStream> in = Optional.empty();
    private long read;

    Frames(Consumer<String> missing) {
      this.missing = missing;
    }

    @Override
    public Optional<Entry> next() {
      try {
        if (in.isEmpty()) {
          in = Optional.of(open(Path.of(file), keyFile));
        }
        for (Frame frame = FrameDecoder.read(in.get()); !frame.has(Frame.SKIP); frame = FrameDecoder.read(in.get())) {
          read++;
          if (!erased.has(frame)) {
            return Optional.of(new BackedUpEntry(frame));
          }
        }
      } catch (IOException | RuntimeException e) {
        missing.accept(
            "%s is damaged or missing: %d of its %d entries cannot be read: %s"
                .formatted(file, count - read, count, e));
      }
      return Optional.empty();
    }

    @Override
    public void close() throws IOException {
      if (in.isPresent()) {
        in.get().close();
      }
    }
  }

  private record BackedUpEntry(Frame frame) implements Entry {

    private EntryId entryId() {
      return frame.id();
    }

    @Override
    public String id() {
      return entryId().toString();
    }

    @Override
    public Instant time() {
      return Instant.ofEpochSecond(entryId().seconds());
    }

    @Override
    public byte[] key() {
      return frame.key();
    }

    @Override
    public byte[] value() {
      return frame.value();
    }
  }
}
