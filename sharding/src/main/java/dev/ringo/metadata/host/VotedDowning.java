package dev.ringo.metadata.host;

import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.DowningProvider;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.DurationConverters;

/** The downing provider that runs the {@link MembershipActor}. Created by Akka. */
public final class VotedDowning extends DowningProvider {

  private final ActorSystem system;

  public VotedDowning(ActorSystem system) {
    this.system = system;
  }

  @Override
  public FiniteDuration downRemovalMargin() {
    return DurationConverters.toScala(
        system.settings().config().getDuration("akka.cluster.down-removal-margin"));
  }

  @Override
  public Option<Props> downingActorProps() {
    return Option.apply(
        // Its start reads the metadata log.
        Adapter.props(MembershipActor::create)
            .withDispatcher("akka.actor.default-blocking-io-dispatcher"));
  }
}
