package dev.ringo.rpc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.Done;
import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.actor.AddressFromURIString;
import akka.actor.CoordinatedShutdown;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The port that receives frames from other members. Also connects to the ports of others. */
final class Listener {

  private static final Logger LOG = LoggerFactory.getLogger(Listener.class);
  private static final int CONNECT_MILLIS = 1_000;
  private static final int IDLE_SECONDS = 30;
  private static final int PROBE_SECONDS = 5;
  private static final int PROBES = 5;

  /** Maximum bytes buffered for a slow member; further messages go over Akka's remoting. */
  private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(1 << 20, 8 << 20);

  /** Netty's default ends at 64 KiB, so that it would assemble each block from five reads. */
  private static final RecvByteBufAllocator READ_SIZES =
      new AdaptiveRecvByteBufAllocator(64, 2048, 512 * 1024).maxMessagesPerRead(4);

  private final TransportSettings settings;
  private final Frames frames;
  private final PendingConnections pending;

  /** Only accepts connections. Separate, because one of the other threads may wait for the port. */
  private final EventLoopGroup acceptor = EventLoops.start(1, "ringo-accept");

  private final EventLoopGroup threads;

  /** The secret that other members get over Akka's remoting, and without which none may connect. */
  private final String token = UUID.randomUUID().toString();

  private final int port;
  private volatile BiConsumer<Address, Channel> accepted = (member, channel) -> {};

  /**
   * Listens until {@link #close}.
   *
   * @param threads that read and write
   * @throws IOException if this address and port cannot be used
   */
  Listener(TransportSettings settings, Frames frames, EventLoopGroup threads) throws IOException {
    this.settings = settings;
    this.frames = frames;
    this.threads = threads;
    this.pending = new PendingConnections(settings.certificates());
    ChannelFuture bound =
        new ServerBootstrap()
            .group(acceptor, threads)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
            .childHandler(initializer(this::initInbound))
            .bind(settings.host(), settings.port())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      close();
      throw new IOException(
          "cannot listen at " + settings.host() + ":" + settings.port(), bound.cause());
    }
    this.port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
  }

  /**
   * Closes a port when an actor system terminates, or soon if a hanging disk prevents that. {@code
   * close} may run twice.
   */
  static void closeWith(ActorSystem system, Runnable close) {
    system.registerOnTermination(close);
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseActorSystemTerminate(),
            "ringo-close-port",
            () -> {
              CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(close);
              return completedFuture(Done.done());
            });
  }

  int port() {
    return port;
  }

  String token() {
    return token;
  }

  static ChannelInitializer<Channel> initializer(Consumer<Channel> step) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        enableKeepAlive(channel.config());
        step.accept(channel);
      }
    };
  }

  /**
   * Enables TCP keep-alive. Firewalls evict idle connections and then silently drop their packets,
   * which goes unnoticed because Akka's heartbeats use another connection. The probes prevent that,
   * or close the connection within a minute. The operating system sends them, so no thread has to
   * wake up.
   */
  private static void enableKeepAlive(ChannelConfig socket) {
    socket.setOption(ChannelOption.SO_KEEPALIVE, true);
    // Platforms that do not support these options ignore them.
    socket.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), IDLE_SECONDS);
    socket.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), PROBE_SECONDS);
    socket.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
  }

  private void initInbound(Channel channel) {
    pending.add(channel);
    readFrames(channel, Optional.of(handshake -> admit(channel, handshake)));
  }

  private void readFrames(Channel channel, Optional<Predicate<byte[]>> handshake) {
    channel.config().setRecvByteBufAllocator(READ_SIZES);
    channel.pipeline().addLast(new IncomingFrames(frames, settings.maxFrameBytes(), handshake));
  }

  private boolean admit(Channel channel, byte[] handshake) {
    byte[] given = Arrays.copyOf(handshake, token.length());
    if (!MessageDigest.isEqual(given, token.getBytes(StandardCharsets.UTF_8))) {
      LOG.warn("{} does not know this member's token", channel.remoteAddress());
      return false;
    }
    pending.remove(channel);
    String sender = new String(handshake, StandardCharsets.UTF_8).substring(token.length());
    if (!sender.isEmpty()) {
      accepted.accept(AddressFromURIString.parse(sender), channel);
    }
    return true;
  }

  /** Sets the receiver of the channels that other members open and read from. */
  void onAccepted(BiConsumer<Address, Channel> receiver) {
    accepted = receiver;
  }

  /**
   * Connects to another member's port, and sends the handshake that {@link IncomingFrames} expects.
   *
   * @param opened receives the connection
   * @param failed receives the reason if there is no connection
   */
  @SuppressWarnings("FutureReturnValueIgnored")
  void connect(
      String host,
      int otherPort,
      String handshake,
      Consumer<Channel> opened,
      Consumer<Throwable> failed) {
    // Netty would look the name up on a thread that serves connections.
    InetSocketAddress address = new InetSocketAddress(host, otherPort);
    if (address.isUnresolved()) {
      failed.accept(new UnknownHostException(host));
      return;
    }
    new Bootstrap()
        .group(threads)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
        .handler(initializer(channel -> initOutbound(channel, host, otherPort)))
        .connect(address)
        .addListener(
            (ChannelFuture future) -> {
              if (future.isSuccess()) {
                sendHandshake(future.channel(), handshake, opened, failed);
              } else {
                failed.accept(future.cause());
              }
            });
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  private static void sendHandshake(
      Channel channel, String handshake, Consumer<Channel> opened, Consumer<Throwable> failed) {
    SslHandler encryption = channel.pipeline().get(SslHandler.class);
    Future<Channel> ready =
        encryption == null
            ? channel.eventLoop().newSucceededFuture(channel)
            : encryption.handshakeFuture();
    ready.addListener(
        (Future<Channel> done) -> {
          if (done.isSuccess()) {
            channel.writeAndFlush(framed(handshake));
            opened.accept(channel);
          } else {
            failed.accept(done.cause());
          }
        });
  }

  private void initOutbound(Channel channel, String host, int otherPort) {
    settings
        .certificates()
        .ifPresent(own -> channel.pipeline().addLast(new SslHandler(own.toNode(host, otherPort))));
    readFrames(channel, Optional.empty());
  }

  private static ByteBuf framed(String handshake) {
    byte[] bytes = handshake.getBytes(StandardCharsets.UTF_8);
    return Unpooled.buffer().writeInt(bytes.length).writeBytes(bytes);
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  void close() {
    acceptor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
