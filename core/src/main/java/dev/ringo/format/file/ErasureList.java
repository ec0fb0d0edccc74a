package dev.ringo.format.file;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Frame;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The set of known erasures. Thread-safe. */
public class ErasureList {

  /** The erasures of a domain by their ids, and the newest {@code upTo} of all. */
  private static final class DomainErasures {
    private final Map<String, Erasure> byId = new ConcurrentHashMap<>();
    private volatile long newest;
    private volatile boolean hasSingleEntries;

    synchronized boolean add(Erasure erasure) {
      if (erasure.isOfOneEntry()) {
        hasSingleEntries = true;
      }
      Erasure known = byId.get(erasure.id());
      byId.merge(erasure.id(), erasure, (one, other) -> one.upTo() > other.upTo() ? one : other);
      newest = Math.max(newest, erasure.upTo());
      return known == null || known.upTo() < erasure.upTo();
    }
  }

  protected static final String FILE = "erased";
  private static final long NONE = -1;

  private final Map<DomainName, DomainErasures> domains = new ConcurrentHashMap<>();

  /** Adds the erasures that a node's directory lists as complete, if it has such a list. */
  public final void loadFrom(Path nodeDirectory) throws IOException {
    load(nodeDirectory.resolve(FILE));
  }

  /** Adds the erasures in a file, if it exists, and returns them. */
  protected final List<Erasure> load(Path file) throws IOException {
    if (Files.exists(file)) {
      String lines = CheckedFile.read(file);
      try {
        List<Erasure> erasures = lines.lines().map(Erasure::parse).toList();
        erasures.forEach(this::add);
        return erasures;
      } catch (RuntimeException e) {
        throw new IOException(file + " is damaged", e);
      }
    }
    return List.of();
  }

  /** Adds an erasure. Returns whether it covers entries that no known erasure did. */
  public boolean add(Erasure erasure) {
    return domains.computeIfAbsent(erasure.domain(), fresh -> new DomainErasures()).add(erasure);
  }

  public final Stream<Erasure> all() {
    return domains.values().stream()
        .map(domain -> domain.byId.values())
        .flatMap(Collection::stream);
  }

  /** Whether any erasure of the domain is known. */
  public final boolean has(DomainName domain) {
    return domains.containsKey(domain);
  }

  /**
   * Returns the epoch second up to which this entry's key is erased, or its own second if only it
   * is erased; -1 if no erasure can cover the entry.
   */
  public final long upTo(ChunkInfo chunk, Frame entry) {
    DomainErasures domain = domains.get(chunk.domain());
    if (domain == null || entry.has(Frame.SKIP) || entry.id().seconds() > domain.newest) {
      return NONE;
    }
    try {
      String hash = Erasure.hash(chunk.creation(), entry.key());
      Erasure ofKey = domain.byId.get(hash);
      long upTo = ofKey == null ? NONE : ofKey.upTo();
      return domain.hasSingleEntries && domain.byId.containsKey(Erasure.idOf(hash, entry.id()))
          ? Math.max(upTo, entry.id().seconds())
          : upTo;
    } catch (DamagedEntryException e) {
      return NONE;
    }
  }

  public final boolean isErased(ChunkInfo chunk, Frame entry) {
    return entry.id().seconds() <= upTo(chunk, entry);
  }
}
