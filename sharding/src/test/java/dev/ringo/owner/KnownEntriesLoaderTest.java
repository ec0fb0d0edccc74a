package dev.ringo.owner;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.LocalCluster;
import dev.ringo.read.IdentitiesRequest.Identified;
import dev.ringo.read.OwnerMessage;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.KnownEntries;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class KnownEntriesLoaderTest {

  private static final ChunkInfo PARTITION = ChunkInfo.ofTable(DomainName.of("t"), 1, 2, 16);

  /** The copy has compacted its log between the pages, or another copy answers. */
  @Test
  void whatWasForgottenBetweenTwoPagesIsNotTakenForNew() throws Exception {
    ActorTestKit testKit = ActorTestKit.create(LocalCluster.config(ConfigFactory.empty()));
    CompletableFuture<Long> horizon = new CompletableFuture<>();
    try {
      testKit.spawn(
          Behaviors.<OwnerMessage>setup(
              context -> {
                KnownEntriesLoader loader =
                    new KnownEntriesLoader(
                        context, PARTITION.id(), new KnownEntries.Limits(10, 10, 10));
                loader.start(10, List.of(new ReplicaId(NodeId.random(), 1, 1)));
                loader.received(new Identified(loader.request(), List.of(), 0, 0, 100, 5, 0, true));
                loader.received(
                    new Identified(loader.request(), List.of(), 6, 0, 200, 10, 0, true));
                horizon.complete(loader.isLoaded() ? loader.get().horizonSeconds() : -1);
                return Behaviors.empty();
              }));
      assertThat(horizon.get(60, TimeUnit.SECONDS)).isEqualTo(200);
    } finally {
      testKit.shutdownTestKit();
    }
  }
}
