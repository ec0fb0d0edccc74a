package dev.ringo.client;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import java.util.List;
import java.util.ServiceLoader;

/**
 * The service through which {@link RingoClient#get} finds its implementation, so that this package
 * does not depend on it. Not for use by applications.
 */
public interface RingoClientProvider {

  RingoClientProvider INSTANCE =
      ServiceLoader.load(RingoClientProvider.class, RingoClientProvider.class.getClassLoader())
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalStateException(
                      "META-INF/services of ringo-sharding is missing: keep it when you merge jars"));

  /** Returns the actor system's client, which is created on first use. */
  RingoClient get(ActorSystem<?> system);

  /** See {@link RingoClient#connect(Config, String...)}. */
  RingoConnection connect(Config settings, List<String> seeds);
}
