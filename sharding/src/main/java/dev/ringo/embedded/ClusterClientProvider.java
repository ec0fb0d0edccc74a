package dev.ringo.embedded;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import dev.ringo.client.RingoClient;
import dev.ringo.client.RingoClientProvider;
import dev.ringo.client.RingoConnection;
import dev.ringo.client.internal.ClusterClient;
import java.util.List;

/** Provides the clients of {@link RingoClient#get} and {@link RingoClient#connect}. */
public final class ClusterClientProvider implements RingoClientProvider {

  @Override
  public RingoClient get(ActorSystem<?> system) {
    return Services.of(system).client();
  }

  @Override
  public RingoConnection connect(Config settings, List<String> seeds) {
    return new Connection(new RejoiningMember(new ConnectionSettings(settings, seeds)));
  }

  private static final class Connection extends ClusterClient implements RingoConnection {
    private final RejoiningMember member;

    Connection(RejoiningMember member) {
      super(member);
      this.member = member;
    }

    @Override
    public void close() {
      member.close();
    }
  }
}
