package dev.ringo.rpc;

import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.remote.BoundAddressesExtension;
import dev.ringo.rpc.tls.Certificates;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on the cluster port in place of Akka's remoting, which allocates buffers for every
 * connection and can neither limit nor close idle ones. A connection is relayed to remoting's own
 * port once its peer has sent data, which with TLS takes a certificate. Remoting never replies on
 * it.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class RemotingProxy {

  private static final Logger LOG = LoggerFactory.getLogger(RemotingProxy.class);

  private final ActorSystem system;
  private final Optional<Certificates> certificates;
  private final PendingConnections pending;

  private RemotingProxy(ActorSystem system, Optional<Certificates> certificates) {
    this.system = system;
    this.certificates = certificates;
    this.pending = new PendingConnections(certificates);
  }

  /** Listens at {@code ringo.tls.proxy}, if that is set, until the actor system terminates. */
  public static void start(ActorSystem system, Optional<Certificates> certificates) {
    TransportSettings.proxy(system.settings().config())
        .ifPresent(address -> new RemotingProxy(system, certificates).listen(address));
  }

  private void listen(InetSocketAddress address) {
    // One thread accepts and reads, so connections cannot arrive faster than they are handled.
    EventLoopGroup thread = EventLoops.start(1, "ringo-remoting-proxy");
    Runnable stop =
        () ->
            thread
                .shutdownGracefully(0, 1, TimeUnit.SECONDS)
                .awaitUninterruptibly(5, TimeUnit.SECONDS);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(thread)
            .channel(NioServerSocketChannel.class)
            .childHandler(Listener.initializer(this::accept))
            .bind(address.getHostString(), address.getPort())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      stop.run();
      throw new IllegalStateException("cannot listen at " + address, bound.cause());
    }
    Listener.closeWith(system, stop);
  }

  private void accept(Channel peer) {
    pending.add(peer);
    peer.pipeline().addLast(new FromPeer());
  }

  private ChannelFuture connectFor(Channel peer) {
    Address bound = BoundAddressesExtension.get(system).boundAddresses().values().head().head();
    String host = bound.getHost().orElseThrow();
    int port = bound.getPort().orElseThrow();
    Optional<SslHandler> tls = certificates.map(own -> new SslHandler(own.toNode(host, port)));
    ChannelFuture connected =
        new Bootstrap()
            .group(peer.eventLoop())
            .channel(NioSocketChannel.class)
            .handler(
                Listener.initializer(
                    channel -> {
                      tls.ifPresent(channel.pipeline()::addLast);
                      channel.pipeline().addLast(new ToRemoting(peer));
                    }))
            .connect(host, port);
    peer.config().setAutoRead(false);
    connected.addListener(
        done -> {
          if (done.isSuccess()) {
            peer.config().setAutoRead(true);
            connected.channel().closeFuture().addListener(closed -> peer.close());
          } else {
            peer.close();
          }
        });
    return connected;
  }

  private static class ClosingOnError extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      LOG.debug("{}: {}", context.channel().remoteAddress(), cause.toString());
      context.close();
    }
  }

  /**
   * Forwards a peer's decrypted bytes. Listeners of a future run in the order of their addition.
   */
  private final class FromPeer extends ClosingOnError {

    /** Null before the first bytes. */
    private ChannelFuture remoting;

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      if (remoting == null) {
        pending.remove(context.channel());
        try {
          remoting = connectFor(context.channel());
        } catch (RuntimeException notStarted) {
          ReferenceCountUtil.release(bytes);
          throw notStarted;
        }
      }
      remoting.addListener(connected -> remoting.channel().writeAndFlush(bytes));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      if (remoting != null) {
        remoting.addListener(
            connected ->
                remoting
                    .channel()
                    .writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(ChannelFutureListener.CLOSE));
      }
    }
  }

  /** Passes remoting's backpressure on to the peer. */
  private static final class ToRemoting extends ClosingOnError {
    private final Channel peer;

    ToRemoting(Channel peer) {
      this.peer = peer;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
      peer.config().setAutoRead(context.channel().isWritable());
    }
  }
}
