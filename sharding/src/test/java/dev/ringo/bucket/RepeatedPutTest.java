package dev.ringo.bucket;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.internal.LocalCluster;
import dev.ringo.embedded.Services;
import dev.ringo.format.Metadata;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.DefaultRetention;
import dev.ringo.objects.Retention;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import java.time.Period;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A bucket's settings change between two attempts of a native put with an idempotency key. */
@Tag("system")
@Order(0)
final class RepeatedPutTest {

  private static final byte[] KEY = bytes("key");
  private static final PutOptions ONCE =
      PutOptions.within(AWAIT_TIMEOUT).withIdempotencyKey("once");

  @AutoClose private static LocalCluster cluster;

  private final DomainName name = DomainName.of("repeated-" + UUID.randomUUID());

  @BeforeAll
  static void start() {
    cluster = LocalCluster.shared();
  }

  @Test
  void aPutIsStoredOnceAlthoughVersioningAndLocksWereEnabled() throws Exception {
    await(
        Services.of(cluster.system(0))
            .objects()
            .within(AWAIT_TIMEOUT)
            .buckets()
            .create(name, List.of()));
    PutResult first = put("value", "text/plain");
    assertThat(first).isInstanceOf(PutResult.Stored.class);

    change(Bucket.versioningChange(true));
    assertThat(put("value", "text/plain")).isEqualTo(first);
    DefaultRetention day = new DefaultRetention(Retention.Mode.GOVERNANCE, Period.ofDays(1));
    change(PolicyChange.OBJECT_LOCK, DefaultRetention.change(Optional.of(day)));
    assertThat(put("value", "text/plain")).isEqualTo(first);

    for (PutResult other : List.of(put("other", "text/plain"), put("value", "text/html"))) {
      assertThat(((PutResult.NotStored) other).failure().reason())
          .isEqualTo(Failure.Reason.IDEMPOTENCY_KEY_REUSED);
    }
  }

  private PutResult put(String value, String type) throws Exception {
    PutOptions options = ONCE.withMetadata(Metadata.NONE.withType(type));
    return await(Services.of(cluster.system(0)).client().put(name, KEY, bytes(value), options));
  }

  private void change(PolicyChange... changes) throws Exception {
    FailedResult.orThrow(
        await(
            Services.of(cluster.system(0))
                .client()
                .changePolicy(name, List.of(changes), AWAIT_TIMEOUT)));
  }
}
