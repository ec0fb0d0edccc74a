package dev.ringo.bucket;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import dev.ringo.catalog.Catalog;
import dev.ringo.client.ReadException;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Keeps the policies of buckets current without a majority read for each request. A read is a lease
 * (Gray and Cheriton 1989), and {@link Catalog#awaitLeases} delays each change until the earlier
 * leases have expired. Thread-safe.
 */
final class PolicyLeases implements Extension {

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
  private static final long LEASE_NANOS = Catalog.BUCKET_LEASE.toNanos();
  private static final int MAX_BUCKETS = 10_000;

  private static final ExtensionId<PolicyLeases> ID =
      new OnePerSystem<>(
          system ->
              new PolicyLeases(
                  name ->
                      Catalog.get(system)
                          .resolveName(name, READ_TIMEOUT)
                          .thenApply(ReadException::nameOrThrow),
                  System::nanoTime));

  private record Lease(long startNanos, CompletionStage<?> read) {}

  /** A lease is renewed at half of its time, so that requests to a busy bucket do not wait. */
  private record Leases(Lease previous, Lease newest) {}

  private final Function<DomainName, CompletionStage<?>> read;
  private final LongSupplier nanoTime;
  private final Map<DomainName, Leases> byName = new ConcurrentHashMap<>();

  PolicyLeases(Function<DomainName, CompletionStage<?>> read, LongSupplier nanoTime) {
    this.read = read;
    this.nanoTime = nanoTime;
  }

  static PolicyLeases get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Completes when the catalog has all changes to a bucket that were acknowledged before the call.
   */
  CompletionStage<?> acquire(DomainName visibleName) {
    long now = nanoTime.getAsLong();
    if (byName.size() > MAX_BUCKETS) {
      byName.clear();
    }
    Leases leases = byName.compute(visibleName, (name, held) -> renewed(name, held, now));
    return (now - leases.previous().startNanos() < LEASE_NANOS
            ? leases.previous()
            : leases.newest())
        .read();
  }

  private Leases renewed(DomainName name, Leases held, long now) {
    if (held != null && now - held.newest().startNanos() < LEASE_NANOS / 2) {
      return held;
    }
    Lease lease = new Lease(now, read.apply(name));
    return new Leases(held == null ? lease : held.newest(), lease);
  }
}
