package dev.ringo.embedded;

import dev.ringo.client.RingoClient;
import akka.actor.typed.ActorSystem;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.monitoring.ClusterHealth.State;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of changes of the cluster's health. The node with the lowest id among the reachable ones
 * writes it. A node that logged a bad state also logs its end.
 */
final class HealthLog {

  private static final Duration PERIOD = Duration.ofSeconds(10);
  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(5);
  private static final Logger LOG = LoggerFactory.getLogger(HealthLog.class);

  private final ActorSystem<?> system;
  private final ClusterView view;

  /** The last state in the log. */
  private State logged = State.OK;

  private HealthLog(ActorSystem<?> system) {
    this.system = system;
    this.view = ClusterView.get(system);
  }

  /** Logs until the actor system ends. */
  static void start(ActorSystem<?> system) {
    HealthLog log = new HealthLog(system);
    system.scheduler().scheduleWithFixedDelay(PERIOD, PERIOD, log::look, system.executionContext());
  }

  private synchronized void look() {
    Membership membership = view.membership();
    Optional<NodeId> first =
        membership.ring().hosts().keySet().stream()
            .filter(membership.reachable()::contains)
            .min(Comparator.naturalOrder());
    if (logged != State.OK || first.equals(view.self().map(self -> self.id()))) {
      RingoClient.get(system).health(HEALTH_TIMEOUT).thenAccept(this::log);
    }
  }

  private synchronized void log(ClusterHealth health) {
    if (health.state() == State.OK && logged != State.OK) {
      LOG.info("Health: {}. {}", health.state().word(), health.sentence());
    } else if (health.state() != logged) {
      LOG.warn("Health: {}. {}", health.state().word(), health.sentence());
    }
    logged = health.state();
  }
}
