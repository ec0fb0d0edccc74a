package dev.ringo.http.gateway;

import akka.Done;
import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.Materializer;
import akka.stream.SystemMaterializer;
import akka.stream.TLSProtocol.SendBytes;
import akka.stream.javadsl.Flow;
import akka.util.ByteString;
import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.SingleChunkReplies;
import dev.ringo.http.log.ConnectionLog;
import dev.ringo.rpc.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * An open port for HTTP/1.1, with TLS if there is a source of engines for it. Joins the same layers
 * as Akka HTTP, but puts {@link FramingStage} in front of the parser, and uses Netty for the
 * connections. On a node, Netty shares its threads with the actors.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpPort {

  /** Bytes that each connection adds to the shared budget for large request heads. */
  private static final int HEAD_BYTES_PER_CONNECTION = 4096;

  /** How often a blocked write is tried again within the idle timeout. */
  private static final int WRITE_PROBES = 8;

  private final ServerSettings server;
  private final Optional<Supplier<SSLEngine>> tls;
  private final Function<Channel, Flow<ByteString, ByteString, NotUsed>> http;
  private final Materializer materializer;
  private final EventLoopGroup threads;
  private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
  private Channel listener;

  private HttpPort(
      ActorSystem<?> system,
      GatewaySettings settings,
      Optional<Supplier<SSLEngine>> tls,
      Function<Channel, Flow<ByteString, ByteString, NotUsed>> http) {
    this.server = settings.server();
    this.tls = tls;
    this.http = http;
    this.materializer = SystemMaterializer.get(system).materializer();
    this.threads = EventLoops.of(system);
  }

  static CompletionStage<HttpPort> bind(
      ActorSystem<?> system,
      GatewaySettings settings,
      Optional<Supplier<SSLEngine>> tls,
      Flow<HttpRequest, HttpResponse, NotUsed> handler) {
    FramingStage framing = new FramingStage(headBudget(settings), Optional.empty());
    var serverLayer = Http.get(system).serverLayer(settings.server());
    Function<Channel, Flow<ByteString, ByteString, NotUsed>> http =
        connection -> {
          ConnectionLog log = new ConnectionLog(settings.accessLog(), connection);
          return Flow.fromGraph(framing)
              .via(Flow.of(HttpRequest.class).map(log::onRequest).via(handler).join(serverLayer))
              .map(
                  output ->
                      SingleChunkReplies.rewriteHead(log.onOutput(((SendBytes) output).bytes())));
        };
    return new HttpPort(system, settings, tls, http).open(settings.host(), settings.port());
  }

  /** Opens a port whose requests have their heads only in an attribute: see {@link RawHeads}. */
  static CompletionStage<HttpPort> bindWithRawHeads(
      ActorSystem<?> system,
      GatewaySettings settings,
      int port,
      Optional<Supplier<SSLEngine>> tls,
      Flow<HttpRequest, HttpResponse, NotUsed> handler) {
    ByteBudget budget = headBudget(settings);
    var serverLayer = Http.get(system).serverLayer(settings.server());
    Function<Channel, Flow<ByteString, ByteString, NotUsed>> http =
        connection -> {
          RawHeads heads = new RawHeads();
          ConnectionLog log = new ConnectionLog(settings.accessLog(), connection);
          var requests = Flow.of(HttpRequest.class).map(it -> log.onRequest(heads.attach(it)));
          return Flow.fromGraph(new FramingStage(budget, Optional.of(heads)))
              .via(requests.via(handler).join(serverLayer))
              .map(output -> log.onOutput(((SendBytes) output).bytes()));
        };
    return new HttpPort(system, settings, tls, http).open(settings.host(), port);
  }

  private static ByteBudget headBudget(GatewaySettings settings) {
    return new ByteBudget((long) settings.maxConnections() * HEAD_BYTES_PER_CONNECTION);
  }

  private CompletionStage<HttpPort> open(String host, int port) {
    CompletableFuture<HttpPort> bound = new CompletableFuture<>();
    listen(host, port)
        .addListener(
            (ChannelFuture done) -> {
              if (done.isSuccess()) {
                bound.complete(this);
              } else {
                bound.completeExceptionally(done.cause());
              }
            });
    return bound;
  }

  private ChannelFuture listen(String host, int port) {
    ChannelInitializer<Channel> initializer =
        new ChannelInitializer<>() {
          @Override
          protected void initChannel(Channel connection) {
            serve(connection);
          }
        };
    ChannelFuture bound =
        new ServerBootstrap()
            .group(threads)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, server.getBacklog())
            .childOption(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.TCP_NODELAY, true)
            // A client may half-close the connection and still wait for replies.
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(initializer)
            .bind(host, port);
    listener = bound.channel();
    return bound;
  }

  private void serve(Channel connection) {
    open.add(connection);
    Channel port = connection.parent();
    acceptUpToLimit(port);
    connection.closeFuture().addListener(closed -> acceptUpToLimit(port));
    long idle = server.getTimeouts().idleTimeout().toNanos();
    Socket socket =
        ((SocketChannel) ((AbstractNioChannel.NioUnsafe) connection.unsafe()).ch()).socket();
    server.getSocketOptions().forEach(option -> option.afterConnect(socket));
    tls.ifPresent(engines -> connection.pipeline().addLast(new SslHandler(engines.get())));
    connection
        .pipeline()
        // The pieces of a reply are written together, but none waits for later ones.
        .addLast(
            new FlushConsolidationHandler(
                FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true))
        .addLast(new IdleStateHandler(true, 0, idle / WRITE_PROBES, idle, TimeUnit.NANOSECONDS));
    http.apply(connection).join(Flow.fromGraph(new ChannelStage(connection))).run(materializer);
  }

  private synchronized void acceptUpToLimit(Channel port) {
    if (port.isOpen()) {
      port.config().setAutoRead(open.size() < server.getMaxConnections());
    }
  }

  InetSocketAddress address() {
    return (InetSocketAddress) listener.localAddress();
  }

  /** Stops accepting connections. */
  CompletionStage<Done> unbind() {
    CompletableFuture<Done> unbound = new CompletableFuture<>();
    listener.close().addListener(closed -> unbound.complete(Done.getInstance()));
    return unbound;
  }

  /** Waits for the last bytes to be sent, and then resets the connections that are still open. */
  CompletionStage<Done> close(Duration timeout) {
    CompletableFuture<Done> ended = new CompletableFuture<>();
    threads.schedule(
        () ->
            open.forEach(channel -> channel.eventLoop().execute(() -> ChannelStage.reset(channel))),
        timeout.toNanos(),
        TimeUnit.NANOSECONDS);
    open.newCloseFuture().addListener(closed -> ended.complete(Done.getInstance()));
    return ended;
  }
}
