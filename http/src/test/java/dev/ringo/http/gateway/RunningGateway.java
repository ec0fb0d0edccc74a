package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ringo.embedded.Services;
import dev.ringo.http.auth.Tokens;
import dev.ringo.http.exchange.Budgets;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/** A gateway on a free port, with a {@link FakeRingo} as its client. */
final class RunningGateway implements AutoCloseable {

  final FakeRingo ringo = new FakeRingo();
  final Budgets budgets;
  private final ActorTestKit testKit;
  private final Gateway gateway;

  private RunningGateway(String overrides, Optional<Supplier<SSLEngine>> tls) {
    Config config =
        ConfigFactory.parseString(overrides)
            .withFallback(
                ConfigFactory.parseString("ringo.http { port = 0, idle-timeout-at-limit = 1 h }"))
            .withFallback(ConfigFactory.load());
    this.testKit = ActorTestKit.create("gateway", config.resolve());
    GatewaySettings settings = GatewaySettings.of(testKit.system().settings().config());
    ringo.limits = settings.values();
    this.budgets = settings.budgets();
    this.gateway =
        Gateway.bind(
                testKit.system(),
                ringo,
                Services.of(RealNode.shared().system),
                Tokens.get(RealNode.shared().system),
                settings,
                tls)
            .toCompletableFuture()
            .join();
  }

  static RunningGateway start() {
    return with("");
  }

  /** Starts a gateway with changed settings, in HOCON. */
  static RunningGateway with(String overrides) {
    return new RunningGateway(overrides, Optional.empty());
  }

  /** Starts a gateway with encrypted connections. */
  static RunningGateway encrypted(Supplier<SSLEngine> engines, String overrides) {
    return new RunningGateway(overrides, Optional.of(engines));
  }

  InetSocketAddress address() {
    return gateway.address();
  }

  Connections connections() {
    return gateway.connections();
  }

  Wire connect() {
    return new Wire(address());
  }

  /** Uses a new connection for one exchange. */
  Reply on(Function<Wire, Reply> exchange) {
    try (Wire wire = connect()) {
      return exchange.apply(wire);
    }
  }

  Reply get(String target) {
    return on(wire -> wire.get(target));
  }

  Reply post(String target, String body, String... headers) {
    return on(wire -> wire.post(target, body, headers));
  }

  /** Repeats an assertion until it holds, for a reasonable time. */
  void eventually(Runnable assertion) {
    testKit
        .createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(60),
            () -> {
              assertion.run();
              return null;
            });
  }

  /**
   * Returns the number of fetched pages once it stays the same during 20 requests on another
   * connection.
   */
  int pagesOnceStable() {
    try (Wire wire = connect()) {
      int same = 0;
      int pages = -1;
      while (same < 20) {
        wire.get("/mon/ring/nodes");
        int now = ringo.pages.get();
        same = now == pages ? same + 1 : 0;
        pages = now;
      }
      return pages;
    }
  }

  /** Waits for the first charge. A connection that is reset before may still cause one. */
  void awaitFirstCharge() {
    eventually(() -> assertThat(budgets.uploads().used()).isPositive());
  }

  /** Waits until all budgets are free again. */
  void awaitBudgetsReleased() {
    eventually(
        () -> {
          assertThat(budgets.uploads().used()).isZero();
          assertThat(budgets.replies().used()).isZero();
          assertThat(budgets.blocks().used()).isZero();
          assertThat(budgets.watches().used()).isZero();
        });
  }

  CompletionStage<Done> end(Duration deadline) {
    return gateway.stop(deadline);
  }

  /** Terminates the actor system as Akka does when the cluster has removed the node. */
  CompletionStage<Done> terminateAsDowned() {
    return CoordinatedShutdown.get(testKit.system())
        .runAll(CoordinatedShutdown.clusterDowningReason());
  }

  @Override
  public void close() {
    testKit.shutdownTestKit();
  }
}
