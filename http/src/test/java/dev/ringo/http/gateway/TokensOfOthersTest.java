package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.InternalActorRef;
import akka.actor.typed.ActorSystem;
import dev.ringo.client.Codec;
import dev.ringo.client.SizeResult;
import dev.ringo.client.Table;
import dev.ringo.client.TableOptions;
import dev.ringo.cluster.Membership;
import dev.ringo.http.exchange.Route;
import dev.ringo.ring.NodeId;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
final class TokensOfOthersTest {

  private InternalActorRef catalog;

  /** The test creates the table of tokens, as another node with tokens on would do. */
  @Timeout(55)
  @Test
  void aNodeInAutoModeRequiresTokensOnceAnotherOneDoes() {
    try (RealNode node =
            new RealNode("ringo.http.timeout.put = 100 ms", system -> {}, this::suspendCatalog);
        Wire follower = node.connect()) {
      assertThat(node.send("GET", "/mon/data?timeout=100", "").status()).isEqualTo(503);
      assertThat(node.send("POST", "/mon/data/d/k", "v").status()).isEqualTo(503);
      assertThat(node.send("GET", "/ready?timeout=100", "").status()).isEqualTo(503);
      assertThat(node.send("GET", "/alive", "").status()).isEqualTo(200);
      catalog.resume(null);
      assertThat(node.send("GET", "/ready?timeout=60000", "").status()).isEqualTo(200);
      assertThat(node.send("GET", "/mon/data", "").status()).isEqualTo(200);
      assertThat(node.send("POST", "/mon/data/d?create", "").status()).isEqualTo(200);
      follower.head("GET", "/mon/data/d?follow");
      assertThat(follower.readHead().status()).isEqualTo(200);
      node.client()
          .table(Route.TOKEN_TABLE, Codec.utf8(), Codec.utf8())
          .create(TableOptions.within(Duration.ofMinutes(1)).withPartitions(1).onAllNodes())
          .toCompletableFuture()
          .join();
      node.eventually(() -> assertThat(node.send("GET", "/mon/data", "").status()).isEqualTo(401));

      String admin = "Authorization: Bearer " + node.firstToken();
      assertThat(node.send("GET", "/mon/data", "", admin).status()).isEqualTo(200);
      assertThat(node.send("POST", "/mon/data/d/secret?timeout=60000", "v", admin).status())
          .isEqualTo(200);
      assertThatThrownBy(
              () -> {
                while (true) {
                  assertThat(follower.readChunk()).asString().doesNotContain("secret");
                }
              })
          .isInstanceOf(UncheckedIOException.class);
    }
  }

  private void suspendCatalog(ActorSystem<?> system) {
    catalog =
        (InternalActorRef)
            system
                .classicSystem()
                .actorSelection("/system/ringo-catalog-replicator")
                .resolveOne(Duration.ofMinutes(1))
                .toCompletableFuture()
                .join();
    catalog.suspend();
  }

  /** The list of tables is not on disk: a node rebuilds it from its replicas, after its start. */
  @Test
  void aNodeThatStartsAloneKnowsFromItsOwnReplicaThatTokensAreOn(@TempDir Path directory) {
    String onDisk =
        """
        akka.cluster.roles = ["%s"]
        ringo.journal.directory = "%s"
        include "ringo-disk.conf"
        """
            .formatted(
                String.join("\",\"", Membership.roles(NodeId.random(), "localhost")), directory);
    try (RealNode node = RealNode.with(onDisk + "ringo.http.tokens = on")) {
      node.firstToken();
    }
    String lateHost =
        """
        akka.actor.deployment."/ringo-replicas".dispatcher = late
        late { executor = thread-pool-executor, thread-pool-executor.fixed-pool-size = 1 }
        """;
    CompletableFuture<Void> hostStarts = new CompletableFuture<>();
    Consumer<ActorSystem<?>> holdHost =
        system -> system.classicSystem().dispatchers().lookup("late").execute(hostStarts::join);
    try (RealNode node = new RealNode(onDisk + lateHost, holdHost, system -> {})) {
      Reply early = node.send("GET", "/mon/data?timeout=500", "");
      hostStarts.complete(null);
      assertThat(early.text()).contains("whether tokens are enabled");
      assertThat(node.send("GET", "/mon/data", "").status()).isEqualTo(401);
    }
  }

  /** Simulates an administrator deleting the table after a majority of its replicas are lost. */
  @Test
  void tokensStayEnabledWhenTheirTableIsRecreated() {
    try (RealNode node = RealNode.start()) {
      Table<String, String> table =
          node.client().table(Route.TOKEN_TABLE, Codec.utf8(), Codec.utf8());
      TableOptions options =
          TableOptions.within(Duration.ofMinutes(1)).withPartitions(1).onAllNodes();
      table.create(options).toCompletableFuture().join();
      node.client()
          .deleteTable(Route.TOKEN_TABLE, Duration.ofMinutes(1))
          .toCompletableFuture()
          .join();
      assertThat(node.send("GET", "/mon/data", "").status()).isEqualTo(401);
      node.eventually(
          () ->
              assertThat(table.size().toCompletableFuture().join())
                  .isEqualTo(new SizeResult.Size(1)));
      assertThat(node.send("GET", "/mon/data", "").status()).isEqualTo(401);
    }
  }
}
