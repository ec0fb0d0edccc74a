package dev.ringo.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.catalog.Catalog;
import dev.ringo.ring.DomainName;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class PolicyLeasesTest {

  private static final long LEASE = Catalog.BUCKET_LEASE.toNanos();

  private final List<CompletableFuture<Void>> reads = new ArrayList<>();
  private final AtomicLong now = new AtomicLong();
  private final PolicyLeases leases =
      new PolicyLeases(
          name -> {
            reads.add(new CompletableFuture<>());
            return reads.get(reads.size() - 1);
          },
          now::get);

  private int readUsedAt(long nanos) {
    now.set(nanos);
    return reads.indexOf(leases.acquire(DomainName.of("bucket")).toCompletableFuture());
  }

  @Test
  void aLeaseIsRenewedInTheBackground() {
    assertThat(readUsedAt(0)).isZero();
    assertThat(readUsedAt(1)).isZero();
    assertThat(reads).hasSize(1);
    assertThat(readUsedAt(LEASE - 1)).isZero();
    assertThat(reads).hasSize(2);
    assertThat(readUsedAt(LEASE)).isOne();
  }

  @Test
  void aLeaseCountsFromTheStartOfItsRead() {
    assertThat(readUsedAt(0)).isZero();
    now.set(LEASE);
    reads.get(0).complete(null);
    assertThat(readUsedAt(LEASE)).isOne();
  }
}
