package dev.ringo.cluster;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.cluster.UniqueAddress;
import dev.ringo.extension.LastingActor;
import dev.ringo.extension.OnePerSystem;

/**
 * Tracks members whose process is proven to have exited, as opposed to being unresponsive. The
 * proof is that a connection to its cluster port closed and the port then refused several
 * consecutive connections. A network partition, a stalled process or a lost host prove nothing.
 * Monitoring starts with the first {@link #get}, unless {@code
 * ringo.failure-detection.detect-process-exit} is off.
 */
public final class ProvenDead implements Extension {

  private static final ExtensionId<ProvenDead> ID = new OnePerSystem<>(ProvenDead::new);

  private final DeathProofs proofs;

  private ProvenDead(ActorSystem<?> system) {
    this.proofs = new DeathProofs();
    DeathSettings settings = DeathSettings.from(system.settings().config());
    if (settings.isOn()) {
      LastingActor.start(
          system, DeathDetector.create(proofs, settings), "ringo-death-watch", Props.empty());
    }
  }

  public static ProvenDead get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Whether this node proved that a process is dead. Other nodes may know of more. */
  public boolean isProvenDead(UniqueAddress member) {
    return proofs.has(member);
  }

  /** Whether this node reached a process, and would notice its end at once. */
  public boolean isWatched(UniqueAddress member) {
    return proofs.hasReached(member) && !proofs.has(member);
  }
}
