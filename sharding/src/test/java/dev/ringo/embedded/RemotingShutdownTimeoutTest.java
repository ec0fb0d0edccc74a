package dev.ringo.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.remote.RemoteActorRefProvider;
import akka.remote.artery.ArteryTransport;
import akka.remote.artery.ArteryTransport.InboundStreamMatValues;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.RingoClient;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.Option;
import scala.jdk.javaapi.FutureConverters;

@Tag("system")
final class RemotingShutdownTimeoutTest {

  private static final int UNUSED_STREAM = 99;

  private static final String CONFIG =
      """
      include "ringo-cluster"
      akka.loglevel = OFF
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      """;

  @Test
  void anActorSystemStopsAlthoughAStreamOfItsRemotingStaysOpen() throws Exception {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "ringo", ConfigFactory.load(ConfigFactory.parseString(CONFIG)));
    RingoClient.get(system);
    ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
    ArteryTransport remoting =
        (ArteryTransport) ((RemoteActorRefProvider) classic.provider()).transport();
    CompletionStage<Done> open =
        Source.never().toMat(Sink.ignore(), Keep.right()).run(remoting.materializer());
    remoting.updateStreamMatValues(
        UNUSED_STREAM,
        new InboundStreamMatValues<>(Option.empty(), FutureConverters.asScala(open)));

    CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.clusterDowningReason());

    system.getWhenTerminated().toCompletableFuture().get(1, TimeUnit.MINUTES);
    assertThat(open.toCompletableFuture()).isCompletedExceptionally();
  }
}
