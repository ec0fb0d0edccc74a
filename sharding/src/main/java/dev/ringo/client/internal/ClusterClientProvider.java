package dev.ringo.client.internal;

import akka.actor.typed.ActorSystem;
import dev.ringo.client.RingoClient;
import dev.ringo.client.RingoClientProvider;

/** Provides {@link ClusterClient} to {@link RingoClient#get}. */
public final class ClusterClientProvider implements RingoClientProvider {

  @Override
  public RingoClient get(ActorSystem<?> system) {
    return ClusterClient.get(system);
  }
}
