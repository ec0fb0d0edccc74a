package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.embedded.Services;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.model.CreateOptions;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class NewDomainsTest {

  /** As after a recovery from an image that lacks them. */
  @Test
  void theChunksThatReplicasPublishReachTheLog() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      Catalog catalog = Services.of(cluster.system(0)).member().catalog();
      for (int i = 0; i < 100; i++) {
        ChunkInfo first = new ChunkInfo(DomainName.of("d" + i), 0, 0, false, false, i);
        Stream.of(first.at(1), first).forEach(catalog::publish);
      }
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(
              () ->
                  catalog.page(Optional.empty(), 200).stream().mapToLong(it -> it.chunks()).sum()
                      == 200);
    }
  }

  @Test
  @Tag("nightly")
  void theNodeThatCreatedADomainListsItImmediately() throws Exception {

    try (LocalCluster cluster = LocalCluster.start(2, 0, Map.of())) {
      // The other node owns some of them.
      for (int i = 0; i < 20; i++) {
        DomainName name =
            cluster.create("d" + i, CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1));

        assertThat(await(cluster.client(0).domains(Optional.empty(), 100, AWAIT_TIMEOUT)))
            .extracting(CatalogEntry::domain)
            .contains(name);
      }
    }
  }
}
