package dev.ringo.testkit;

import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.remote.RemoteActorRefProvider;
import akka.remote.testkit.Direction;
import akka.remote.testkit.SetThrottle;
import akka.remote.testkit.ThrottleMode;

/**
 * Simulates a network partition with Artery's test mode, which has no public entry point within one
 * JVM. See {@code docs/design/code.md#only-the-public-api}.
 */
final class Blackhole {

  private Blackhole() {}

  /** Starts or stops dropping all messages between an actor system and a peer. */
  static void set(ActorSystem<?> system, Address peer, boolean enabled) {
    ThrottleMode mode =
        enabled ? ThrottleMode.blackholeThrottleMode() : ThrottleMode.unthrottledThrottleMode();
    ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
    ((RemoteActorRefProvider) classic.provider())
        .transport()
        .managementCommand(new SetThrottle(peer, Direction.bothDirection(), mode));
  }
}
