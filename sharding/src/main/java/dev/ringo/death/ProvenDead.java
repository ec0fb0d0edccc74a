package dev.ringo.death;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.cluster.UniqueAddress;
import dev.ringo.extension.LastingActor;
import dev.ringo.extension.OnePerSystem;

/**
 * The proofs that processes of cluster members are dead, not only silent. A process is proven dead
 * when a connection to its cluster port ended and the port then refused some connects in a row. A
 * cut network, a stalled process or a lost host prove nothing. Watches other members from the first
 * {@link #get} on, unless {@code ringo.failure-detection.detect-process-exit} is off.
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
