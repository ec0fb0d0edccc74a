package dev.ringo.catalog;

import akka.cluster.ddata.AbstractDeltaReplicatedData;
import akka.cluster.ddata.ReplicatedDelta;
import dev.ringo.ring.DomainName;
import java.util.Collection;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import scala.Option;
import scala.collection.immutable.TreeMap;
import scala.jdk.javaapi.CollectionConverters;
import scala.math.Ordering$;

/** A shard of the catalog: a grow-only map CRDT of mergeable entries (Shapiro et al. 2011). */
final class Bucket extends AbstractDeltaReplicatedData<Bucket, Bucket> implements ReplicatedDelta {

  static final Bucket EMPTY =
      new Bucket(
          new TreeMap<>(Ordering$.MODULE$.comparatorToOrdering(Comparator.<String>naturalOrder())),
          null);

  /** Sorted by name, so that equal buckets have equal bytes. */
  private final TreeMap<String, CatalogEntry> entries;

  /** Changes since the last {@link #resetDelta}, or null. */
  private final Bucket pendingDelta;

  private Bucket(TreeMap<String, CatalogEntry> entries, Bucket pendingDelta) {
    this.entries = entries;
    this.pendingDelta = pendingDelta;
  }

  static Bucket of(Iterable<CatalogEntry> entries) {
    Bucket bucket = EMPTY;
    for (CatalogEntry entry : entries) {
      bucket = new Bucket(bucket.mergeEntry(entry), null);
    }
    return bucket;
  }

  Collection<CatalogEntry> entries() {
    return CollectionConverters.asJava(entries).values();
  }

  Optional<CatalogEntry> find(DomainName domain) {
    Option<CatalogEntry> found = entries.get(domain.latin1());
    return found.isDefined() ? Optional.of(found.get()) : Optional.empty();
  }

  Bucket with(CatalogEntry entry) {
    Bucket before = pendingDelta == null ? EMPTY : pendingDelta;
    return new Bucket(mergeEntry(entry), new Bucket(before.mergeEntry(entry), null));
  }

  private TreeMap<String, CatalogEntry> mergeEntry(CatalogEntry entry) {
    CatalogEntry merged = find(entry.domain()).map(entry::merge).orElse(entry);
    return entries.updated(entry.domain().latin1(), merged);
  }

  @Override
  public Bucket mergeData(Bucket other) {
    if (entries.size() < other.entries.size()) {
      return other.mergeData(this);
    }
    Bucket merged = resetDelta();
    for (CatalogEntry entry : other.entries()) {
      if (!merged.find(entry.domain()).equals(Optional.of(entry))) {
        merged = new Bucket(merged.mergeEntry(entry), null);
      }
    }
    return merged;
  }

  @Override
  public Bucket mergeDeltaData(Bucket delta) {
    return mergeData(delta);
  }

  @Override
  public Optional<Bucket> deltaData() {
    return Optional.ofNullable(pendingDelta);
  }

  @Override
  public Bucket resetDelta() {
    return pendingDelta == null ? this : new Bucket(entries, null);
  }

  @Override
  public Bucket zero() {
    return EMPTY;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bucket bucket && entries.equals(bucket.entries);
  }

  @Override
  public int hashCode() {
    return Objects.hashCode(entries);
  }
}
