package dev.ringo.metadata.image;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.file.Erasure;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A set of erasures, each about 100 bytes on the heap and 33 to 41 in a snapshot. They outlive
 * their domain, whose values may be in a backup or on a forgotten node. Immutable.
 *
 * @param domains by the Latin-1 form of their internal names
 */
public record ErasuresImage(PSortedMap<String, OfDomain> domains) {

  public static final ErasuresImage EMPTY = new ErasuresImage(TreePMap.empty());

  private static final long NONE = -1;

  /** The erasures of a domain, and the highest {@link Erasure#upTo} among them. */
  public record OfDomain(PSortedMap<Id, Times> erasures, long upTo) {
    private static final OfDomain EMPTY = new OfDomain(TreePMap.empty(), NONE);
  }

  /** The compact form of {@link Erasure#id}. */
  public record Id(long hashHigh, long hashLow, Optional<EntryId> entry) implements Comparable<Id> {
    private static final Comparator<Id> ORDER =
        Comparator.comparingLong(Id::hashHigh)
            .thenComparingLong(Id::hashLow)
            .thenComparing(id -> id.entry.isPresent())
            .thenComparingLong(id -> id.entry.map(EntryId::value).orElse(0L));

    private static Id parse(String id) {
      return new Id(
          HexFormat.fromHexDigitsToLong(id, 0, 16),
          HexFormat.fromHexDigitsToLong(id, 16, 32),
          Erasure.entryIn(id));
    }

    @Override
    public int compareTo(Id other) {
      return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
      String hash = HexFormat.of().toHexDigits(hashHigh) + HexFormat.of().toHexDigits(hashLow);
      return entry.map(only -> Erasure.idOf(hash, only)).orElse(hash);
    }
  }

  /** See {@link Erasure}. */
  public record Times(long upTo, long timeMillis) {
    private Erasure of(DomainName domain, String id) {
      return new Erasure(domain, id, upTo, timeMillis);
    }
  }

  /** Returns the same object until the domain gets another erasure. */
  public OfDomain of(DomainName domain) {
    return domains.getOrDefault(domain.latin1(), OfDomain.EMPTY);
  }

  /** Adds an erasure, or extends the one with its id. */
  public ErasuresImage with(Erasure erasure) {
    if (covers(erasure)) {
      return this;
    }
    OfDomain before = of(erasure.domain());
    Times times = new Times(erasure.upTo(), erasure.timeMillis());
    OfDomain after =
        new OfDomain(
            before.erasures.plus(Id.parse(erasure.id()), times), Math.max(before.upTo, times.upTo));
    return new ErasuresImage(domains.plus(erasure.domain().latin1(), after));
  }

  public ErasuresImage withAll(List<Erasure> erasures) {
    ErasuresImage all = this;
    for (Erasure erasure : erasures) {
      all = all.with(erasure);
    }
    return all;
  }

  public Optional<Erasure> find(DomainName domain, String id) {
    return Optional.ofNullable(of(domain).erasures.get(Id.parse(id)))
        .map(times -> times.of(domain, id));
  }

  /** Whether an erasure would add nothing to the one with its id. */
  public boolean covers(Erasure erasure) {
    Times known = of(erasure.domain()).erasures.get(Id.parse(erasure.id()));
    return known != null && known.upTo >= erasure.upTo();
  }

  public long size() {
    return domains.values().stream().mapToLong(it -> it.erasures.size()).sum();
  }

  public Stream<Erasure> all() {
    return domains.keySet().stream().map(DomainName::new).flatMap(this::allOf);
  }

  public Stream<Erasure> allOf(DomainName domain) {
    return of(domain).erasures.entrySet().stream()
        .map(it -> it.getValue().of(domain, it.getKey().toString()));
  }

  /** Whether a domain has any erasure. */
  public boolean has(DomainName domain) {
    return domains.containsKey(domain.latin1());
  }

  /**
   * Returns the epoch second up to which an entry's key is erased, or its own second if only it is
   * erased; -1 if no erasure can cover the entry.
   */
  public long upTo(ChunkInfo chunk, Frame entry) {
    OfDomain domain = of(chunk.domain());
    if (entry.has(Frame.SKIP) || entry.id().seconds() > domain.upTo) {
      return NONE;
    }
    try {
      Id key = Id.parse(Erasure.hash(chunk.creation(), entry.key()));
      Times ofKey = domain.erasures.get(key);
      Id version = new Id(key.hashHigh, key.hashLow, Optional.of(entry.id()));
      return Math.max(
          ofKey == null ? NONE : ofKey.upTo,
          domain.erasures.containsKey(version) ? entry.id().seconds() : NONE);
    } catch (DamagedEntryException e) {
      return NONE;
    }
  }

  public boolean isErased(ChunkInfo chunk, Frame entry) {
    return entry.id().seconds() <= upTo(chunk, entry);
  }
}
