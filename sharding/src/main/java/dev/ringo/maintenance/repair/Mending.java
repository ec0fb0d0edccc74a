package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import dev.ringo.cluster.Membership;
import dev.ringo.replica.BackgroundTask;
import dev.ringo.replica.LocalCopies;
import dev.ringo.replica.ReplicaHost;
import java.time.Duration;
import java.util.Optional;

/** The search for damage in the files of a node's copies, and its repair. */
public final class Mending {

  private static final Duration LOOK = Duration.ofMillis(500);

  private Mending() {}

  /** Starts the search and the repair. Does nothing on a node without a disk. */
  public static void start(ActorSystem<?> system, ActorRef<ReplicaHost.Command> host) {
    LocalCopies copies = LocalCopies.get(system);
    if (copies.areInMemory()) {
      return;
    }
    ScrubSettings scrub = ScrubSettings.from(system.settings().config().getConfig("ringo"));
    Membership.nodeOf(Cluster.get(system).selfMember().getRoles())
        .ifPresent(node -> StoreBean.register(system, node, copies.after(Optional.empty())));
    Mender mender = new Mender(system, copies.ofDomains(), host);
    BackgroundTask.repeat(system, "ringo-mender", LOOK, mender::mend);
    Scrubber.start(system, copies.ofDomains(), copies.values(), scrub, host);
  }
}
