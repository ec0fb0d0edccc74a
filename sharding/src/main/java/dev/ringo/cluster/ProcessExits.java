package dev.ringo.cluster;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.cluster.UniqueAddress;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.extension.PermanentActor;

/**
 * Tracks members whose process is proven to have exited, as opposed to being unresponsive. The
 * proof is that a connection to its cluster port closed and the port then refused several
 * consecutive connections. A network partition, a stalled process or a lost host prove nothing.
 * Monitoring starts with the first {@link #get}, unless {@code
 * ringo.failure-detection.detect-process-exit} is off.
 */
public final class ProcessExits implements Extension {

  private static final ExtensionId<ProcessExits> ID = new OnePerSystem<>(ProcessExits::new);

  private final ExitProofs proofs;

  private ProcessExits(ActorSystem<?> system) {
    this.proofs = new ExitProofs();
    FailureDetectionSettings settings = FailureDetectionSettings.from(system.settings().config());
    if (settings.isEnabled()) {
      PermanentActor.start(
          system,
          ProcessExitDetector.create(proofs, settings),
          "ringo-exit-detector",
          Props.empty());
    }
  }

  public static ProcessExits get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Whether this node proved that a process is dead. Other nodes may know of more. */
  public boolean isProvenDead(UniqueAddress member) {
    return proofs.has(member);
  }

  /** Whether this node reached a process, and would notice its exit immediately. */
  public boolean isWatched(UniqueAddress member) {
    return proofs.hasReached(member) && !proofs.has(member);
  }
}
