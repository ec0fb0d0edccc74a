package dev.ringo.embedded;

import akka.actor.typed.ActorSystem;
import dev.ringo.client.RingoClient;
import dev.ringo.client.RingoClientProvider;

/** Provides the client of a member to {@link RingoClient#get}. */
public final class ClusterClientProvider implements RingoClientProvider {

  @Override
  public RingoClient get(ActorSystem<?> system) {
    return Services.of(system).client();
  }
}
