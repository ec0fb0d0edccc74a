package dev.ringo.format.file;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Frame;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The set of known erasures. Thread-safe. */
public class ErasureList {

  /** The erasures of a domain by the hashes of their keys, and the newest {@code upTo} of all. */
  private static final class DomainErasures {
    private final Map<String, Erasure> byKey = new ConcurrentHashMap<>();
    private volatile long newest;

    synchronized boolean add(Erasure erasure) {
      Erasure known = byKey.get(erasure.key());
      byKey.merge(erasure.key(), erasure, (one, other) -> one.upTo() > other.upTo() ? one : other);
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

  /** Adds the erasures in a file, if it exists. */
  protected final void load(Path file) throws IOException {
    if (Files.exists(file)) {
      String lines = CheckedFile.read(file);
      try {
        lines.lines().map(Erasure::parse).toList().forEach(this::add);
      } catch (RuntimeException e) {
        throw new IOException(file + " is damaged", e);
      }
    }
  }

  /** Adds an erasure. Returns whether it covers entries that no known erasure did. */
  public boolean add(Erasure erasure) {
    return domains.computeIfAbsent(erasure.domain(), fresh -> new DomainErasures()).add(erasure);
  }

  /** Removes the erasure of a key, however far it reaches. */
  protected final void remove(Erasure erasure) {
    Optional.ofNullable(domains.get(erasure.domain()))
        .ifPresent(it -> it.byKey.remove(erasure.key()));
  }

  /** Whether an erasure adds nothing to the known ones. */
  public final boolean covers(Erasure erasure) {
    return Optional.ofNullable(domains.get(erasure.domain()))
        .map(domain -> domain.byKey.get(erasure.key()))
        .filter(known -> known.upTo() >= erasure.upTo())
        .isPresent();
  }

  public final Set<DomainName> domains() {
    return Collections.unmodifiableSet(domains.keySet());
  }

  public final Stream<Erasure> all() {
    return domains.values().stream()
        .map(domain -> domain.byKey.values())
        .flatMap(Collection::stream);
  }

  protected final boolean has(DomainName domain) {
    return domains.containsKey(domain);
  }

  /**
   * Returns the epoch second up to which this entry's key is erased; -1 if no erasure can cover the
   * entry.
   */
  public final long upTo(ChunkInfo chunk, Frame entry) {
    DomainErasures domain = domains.get(chunk.domain());
    if (domain == null || entry.has(Frame.SKIP) || entry.id().seconds() > domain.newest) {
      return NONE;
    }
    try {
      Erasure found = domain.byKey.get(Erasure.hash(chunk.creation(), entry.key()));
      return found == null ? NONE : found.upTo();
    } catch (DamagedEntryException e) {
      return NONE;
    }
  }

  public final boolean isErased(ChunkInfo chunk, Frame entry) {
    return entry.id().seconds() <= upTo(chunk, entry);
  }
}
