package dev.ringo.rpc;

import akka.Done;
import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.extension.PermanentActor;
import dev.ringo.rpc.Connection.Route;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends data messages to other members over dedicated connections. A single message costs a
 * fraction of one over Akka's remoting, and concurrent messages are batched.
 *
 * <p>As with Akka's remoting, a message may be lost. Unlike there, a message may overtake an
 * earlier one to the same actor while a connection opens or after it was lost.
 */
public final class DataTransport implements Extension {

  private static final ExtensionId<DataTransport> ID = new OnePerSystem<>(DataTransport::new);

  private final ActorSystem<?> system;
  private final Address self;
  private final Frames frames;
  private final int maxFrameBytes;
  private final boolean carriesData;
  private final Map<Route, Connection> connections = new ConcurrentHashMap<>();

  /** Empty if all messages go over Akka's remoting. */
  private final Optional<ActorRef<Connector.Command>> connector;

  private DataTransport(ActorSystem<?> system) {
    ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
    this.system = system;
    this.self = classic.provider().getDefaultAddress();
    String ownHost = self.host().getOrElse(() -> "");
    TransportSettings settings = TransportSettings.from(system.settings().config(), ownHost);
    this.frames = new Frames(classic);
    this.maxFrameBytes = settings.maxFrameBytes();
    this.carriesData = settings.carriesData();
    this.connector =
        settings.isEnabled() && classic.settings().HasCluster()
            ? connector(system, settings)
            : Optional.empty();
  }

  private Optional<ActorRef<Connector.Command>> connector(
      ActorSystem<?> system, TransportSettings settings) {
    try {
      Listener listener = new Listener(settings, frames, EventLoops.of(system));
      Listener.closeWith(system.classicSystem(), listener::close);
      return Optional.of(
          PermanentActor.start(
              system,
              Connector.create(listener, frames, connections),
              Connector.NAME,
              // DNS lookups block.
              DispatcherSelector.blocking()));
    } catch (IOException e) {
      system
          .log()
          .warn("All messages fall back to Akka's remoting, which is slower (ringo.transport)", e);
      return Optional.empty();
    }
  }

  public static DataTransport get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Sends a message to an actor of a former member. Akka's remoting carries none between processes
   * that removed each other.
   */
  public void tellFormer(ActorRef<?> to, Object message) {
    connector.ifPresent(actor -> actor.tell(new Connector.TellFormer(to, message)));
  }

  /** Sends a message to any actor, over Akka's remoting if {@link #tellDirectly} cannot send it. */
  public <T> void tell(ActorRef<T> to, T message) {
    if (!tellDirectly(to, message)) {
      to.tell(message);
    }
  }

  /** Like {@link #tell}, for a large message that must not hold up small ones. */
  public <T> void tellBulk(ActorRef<T> to, T message) {
    if (!send(to, message, true)) {
      to.tell(message);
    }
  }

  /** Like Akka's {@link AskPattern#ask}, but sends the request as {@link #tell} does. */
  public <Q, A> CompletionStage<A> ask(
      ActorRef<Q> to, Function<ActorRef<A>, Q> request, Duration timeout) {
    return awaitReply(replyTo -> tell(to, request.apply(replyTo)), timeout);
  }

  /** Like {@link #ask}, but sends the request as {@link #tellBulk} does. */
  public <Q, A> CompletionStage<A> askBulk(
      ActorRef<Q> to, Function<ActorRef<A>, Q> request, Duration timeout) {
    return awaitReply(replyTo -> tellBulk(to, request.apply(replyTo)), timeout);
  }

  /** Like {@link #ask}, for a request that the caller sends itself. */
  public <A> CompletionStage<A> awaitReply(Consumer<ActorRef<A>> send, Duration timeout) {
    // Akka only provides the actor that waits for the reply.
    return AskPattern.<Done, A>ask(
        system.ignoreRef(),
        replyTo -> {
          send.accept(replyTo);
          return Done.getInstance();
        },
        timeout,
        system.scheduler());
  }

  /**
   * Sends a data message over a connection of this transport.
   *
   * @return false if it was not sent: the actor is on this member, there is no open connection, or
   *     the message is too large or not a data message
   */
  public <T> boolean tellDirectly(ActorRef<T> to, T message) {
    return send(to, message, false);
  }

  private <T> boolean send(ActorRef<T> to, T message, boolean isBulk) {
    Address member = to.path().address();
    if (!carriesData
        || connector.isEmpty()
        || member.hasLocalScope()
        || !(message instanceof DataMessage)) {
      return false;
    }
    Connection connection =
        connections.computeIfAbsent(
            new Route(member, isBulk), route -> new Connection(self, route));
    if (!connection.isOpen()) {
      if (connection.isDue()) {
        connector.get().tell(new Connector.Open(connection));
      }
      return false;
    }
    Frames.Outgoing frame = frames.write(to, message);
    if (frame.size() > maxFrameBytes) {
      return false;
    }
    connection.send(frame);
    return true;
  }

  public ActorSystem<?> system() {
    return system;
  }
}
