package dev.ringo.cluster;

import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.DowningProvider;
import scala.Option;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.DurationConverters;

/** The downing provider that runs the {@link MembershipVoter}. Created by Akka. */
public final class VotedDowning extends DowningProvider {

  /** Name of the voter among the system's actors. */
  public static final String VOTER = "cluster/core/daemon/downingProvider";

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
        // The voter may wait for the disk.
        Adapter.props(MembershipVoter::create)
            .withDispatcher("akka.actor.default-blocking-io-dispatcher"));
  }
}
