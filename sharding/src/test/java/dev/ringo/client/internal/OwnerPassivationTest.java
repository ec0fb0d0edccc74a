package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.embedded.Services;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The owner of a domain that is used occasionally. */
@Tag("nightly")
final class OwnerPassivationTest {

  private static final Duration IDLE = Duration.ofMillis(100);

  /** Each new owner leaves a record in the chunk's log: there must be few of them. */
  @Test
  void theOwnerOfAnOccasionallyUsedDomainStopsPassivating() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(1, 0, Map.of("ringo.domain.passivate-after", IDLE.toMillis() + " ms"))) {
      DomainName domain = cluster.create("now-and-then", CreateOptions.within(AWAIT_TIMEOUT));
      Set<ChunkId> owned = Services.of(cluster.system(0)).local().owned().chunks();
      Awaitility.await("an owner that stays from one put to the next")
          .atMost(AWAIT_TIMEOUT)
          .pollInterval(IDLE.multipliedBy(4))
          .until(
              () -> {
                boolean stayed = owned.contains(ChunkId.of(0, domain));
                assertThat(
                        await(
                            cluster
                                .client(0)
                                .put(
                                    domain,
                                    bytes("k"),
                                    bytes("v"),
                                    PutOptions.within(AWAIT_TIMEOUT))))
                    .isInstanceOf(Stored.class);
                return stayed;
              });
    }
  }
}
