package dev.ringo.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.catalog.Catalog;
import dev.ringo.ring.DomainName;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class PolicyLeasesTest {

  private static final long LEASE = Catalog.BUCKET_LEASE.toNanos();

  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicLong now = new AtomicLong();

  /** Each read takes a quarter of a lease, and returns its number. */
  private final PolicyLeases leases =
      new PolicyLeases(
          name -> {
            now.addAndGet(LEASE / 4);
            return CompletableFuture.completedFuture(reads.getAndIncrement());
          },
          now::get);

  private int readUsedAt(long nanos) {
    now.set(nanos);
    return (Integer) leases.acquire(DomainName.of("bucket")).toCompletableFuture().join();
  }

  @Test
  void aLeaseIsRenewedInTheBackground() {
    assertThat(readUsedAt(0)).isZero();
    assertThat(readUsedAt(LEASE / 4)).isZero();
    assertThat(reads).hasValue(1);
    assertThat(readUsedAt(LEASE - 1)).isZero();
    assertThat(reads).hasValue(2);
    assertThat(readUsedAt(LEASE)).isOne();
  }

  @Test
  void aLeaseCountsFromTheStartOfItsRead() {
    assertThat(readUsedAt(0)).isZero();

    assertThat(readUsedAt(LEASE)).isOne();
  }
}
