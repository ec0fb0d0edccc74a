package dev.ringo.rpc;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.cluster.ClusterEvent.MemberJoined;
import akka.cluster.ClusterEvent.MemberRemoved;
import akka.cluster.ClusterEvent.MemberUp;
import akka.cluster.ClusterEvent.UnreachableMember;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Subscribe;
import dev.ringo.rpc.Connection.Route;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The actor that opens and closes connections to other members.
 *
 * <pre>
 * closed ──message──> asking for the port ──answer──> connecting ──> open
 *    ^                                                                 │
 *    └───────────── closed, or the member is unreachable ──────────────┘
 * </pre>
 */
final class Connector extends AbstractBehavior<Connector.Command> {

  static final String NAME = "ringo-transport";

  sealed interface Command permits Open, Accepted, Learn, TellFormer, GetPort, Port, MemberGone {}

  record Open(Connection connection) implements Command {}

  /** Asks a member for its port, in order to reach it after its removal. */
  private record Learn(Address member) implements Command {}

  /** Sends a message to a process that was removed from the cluster. */
  record TellFormer(ActorRef<?> to, Object message) implements Command {}

  /**
   * Asks another member for its port.
   *
   * @param member the address of the asked member, as the asking member knows it
   */
  record GetPort(Address member, ActorRef<Port> replyTo) implements Command, ControlMessage {}

  /** The port at which a member listens. */
  record Port(Address member, int port, String token) implements Command, ControlMessage {}

  private record Accepted(Address member, Channel channel) implements Command {}

  private record MemberGone(Member member) implements Command {}

  private static final int MAX_KNOWN = 1_000;

  private final Listener listener;
  private final Frames frames;
  private final Map<Route, Connection> connections;

  /** The ports of present and former members, oldest first. */
  private final Map<Address, Port> known = new LinkedHashMap<>();

  private final Cluster cluster;

  private Connector(
      ActorContext<Command> context,
      Listener listener,
      Frames frames,
      Map<Route, Connection> connections) {
    super(context);
    this.listener = listener;
    this.frames = frames;
    this.connections = connections;
    this.cluster = Cluster.get(context.getSystem());
    ActorRef<Command> self = context.getSelf();
    listener.onAccepted((member, channel) -> self.tell(new Accepted(member, channel)));
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(
                    MemberUp.class, event -> new Learn(event.member().address())),
                MemberUp.class));
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(
                    MemberJoined.class, event -> new Learn(event.member().address())),
                MemberJoined.class));
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(
                    UnreachableMember.class, event -> new MemberGone(event.member())),
                UnreachableMember.class));
    cluster
        .subscriptions()
        .tell(
            Subscribe.create(
                context.messageAdapter(
                    MemberRemoved.class, event -> new MemberGone(event.member())),
                MemberRemoved.class));
  }

  /**
   * @param connections created with the first message to a member
   */
  static Behavior<Command> create(
      Listener listener, Frames frames, Map<Route, Connection> connections) {
    return Behaviors.setup(context -> new Connector(context, listener, frames, connections));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Open.class, this::onOpen)
        .onMessage(Accepted.class, this::onAccepted)
        .onMessage(Learn.class, this::onLearn)
        .onMessage(TellFormer.class, this::onTellFormer)
        .onMessage(GetPort.class, this::onGetPort)
        .onMessage(Port.class, this::onPort)
        .onMessage(MemberGone.class, this::onMemberGone)
        .build();
  }

  private Behavior<Command> onOpen(Open request) {
    Address member = request.connection().route().member();
    if (isMember(member) && isReachable(member)) {
      askForPort(member);
    } else if (!isMember(member)) {
      // The member was removed before the last message to it was ready.
      connections.remove(request.connection().route(), request.connection());
    }
    return this;
  }

  private Behavior<Command> onAccepted(Accepted incoming) {
    if (isMember(incoming.member()) && isReachable(incoming.member())) {
      connections
          .computeIfAbsent(
              new Route(incoming.member(), false), route -> new Connection(ownAddress(), route))
          .accepted(incoming.channel(), System.nanoTime());
    }
    return this;
  }

  private Address ownAddress() {
    return cluster.selfMember().address();
  }

  private void askForPort(Address member) {
    ActorRefResolver.get(getContext().getSystem())
        .<GetPort>resolveActorRef(member + "/system/" + NAME)
        .tell(new GetPort(member, getContext().getSelf().narrow()));
  }

  private Behavior<Command> onLearn(Learn request) {
    askForPort(request.member());
    return this;
  }

  /** Opens a connection for this message alone, because former members rarely get messages. */
  private Behavior<Command> onTellFormer(TellFormer message) {
    Port port = known.get(message.to().path().address());
    if (port != null && !isMember(port.member())) {
      ByteBuf frame = frames.write(message.to(), message.message()).writeTo(Unpooled.buffer());
      listener.connect(
          port.member().host().getOrElse(() -> ""),
          port.port(),
          port.token(),
          channel -> channel.writeAndFlush(frame).addListener(ChannelFutureListener.CLOSE),
          unreachable -> frame.release());
    }
    return this;
  }

  private boolean isMember(Address address) {
    for (Member member : cluster.state().getMembers()) {
      if (member.address().equals(address)) {
        return true;
      }
    }
    return false;
  }

  private boolean isReachable(Address member) {
    return cluster.state().getUnreachable().stream()
        .noneMatch(other -> other.address().equals(member));
  }

  private Behavior<Command> onGetPort(GetPort request) {

    request.replyTo().tell(new Port(request.member(), listener.port(), listener.token()));
    return this;
  }

  private Behavior<Command> onPort(Port port) {
    known.put(port.member(), port);
    if (known.size() > MAX_KNOWN) {
      known.remove(known.keySet().iterator().next());
    }

    for (Route route : Route.allTo(port.member())) {
      Connection connection = connections.get(route);
      if (connection != null && connection.tryStartOpening()) {
        String host = port.member().host().getOrElse(() -> "");
        String handshake = port.token() + (route.isBulk() ? "" : ownAddress());
        listener.connect(host, port.port(), handshake, connection::opened, connection::failed);
      }
    }
    return this;
  }

  /** Closes the connection immediately: after a network failure, a new one works sooner. */
  private Behavior<Command> onMemberGone(MemberGone gone) {
    for (Route route : Route.allTo(gone.member().address())) {
      Connection connection = connections.remove(route);
      if (connection != null) {
        connection.close();
      }
    }
    return this;
  }
}
