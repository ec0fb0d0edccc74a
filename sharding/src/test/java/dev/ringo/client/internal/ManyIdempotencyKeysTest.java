package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.RingoClient;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.NotStored;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.ring.DomainName;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that gets more idempotency keys than it may keep. */
@Tag("nightly")
final class ManyIdempotencyKeysTest {

  private static final PutOptions PUT = PutOptions.within(AWAIT_TIMEOUT);

  @Test
  void aRepeatedPutIsStoredOnceHoweverManyKeysAndChunksCameBetween() throws Exception {
    // A put that was sent again would be repeated until its timeout, instead of being refused.
    Map<String, Object> settings =
        Map.of(
            "ringo.domain.chunk-size",
            20_000,
            "ringo.domain.idempotency-keys",
            12,
            "ringo.client.attempt-timeout",
            "5 s");
    try (LocalCluster cluster = LocalCluster.start(1, 0, settings)) {
      DomainName domain = cluster.create("d", CreateOptions.within(AWAIT_TIMEOUT));
      RingoClient client = cluster.client(0);
      byte[] value = new byte[5_000];
      Stored first =
          (Stored) await(client.put(domain, bytes("k"), value, PUT.withIdempotencyKey("0")));
      PutResult last = first;
      for (int i = 1; i < 20 && last instanceof Stored; i++) {
        last = await(client.put(domain, bytes("k"), value, PUT.withIdempotencyKey("" + i)));
      }
      Stored again =
          (Stored) await(client.put(domain, bytes("k"), value, PUT.withIdempotencyKey("0")));
      assertThat(again.entry()).isEqualTo(first.entry());
      assertThat(((NotStored) last).failure().reason()).isEqualTo(Reason.BUSY);
      assertThat(await(client.put(domain, bytes("k"), value, PUT))).isInstanceOf(Stored.class);
    }
  }
}
