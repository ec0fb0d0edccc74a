package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.catalog.CatalogEntry;
import dev.ringo.client.CreateOptions;
import dev.ringo.ring.DomainName;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class NewDomainsTest {

  @Test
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
