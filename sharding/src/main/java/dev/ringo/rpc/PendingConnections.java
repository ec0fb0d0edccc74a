package dev.ringo.rpc;

import dev.ringo.rpc.tls.Certificates;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Bounds the connections to a port that have not yet shown that they come from a member. A new one
 * is never refused, which would lock members out. It replaces the oldest of the largest group
 * instead, so a flood displaces itself. Silent connections have no timeout, because members hold
 * one to detect the exit of this process. Thread-safe.
 */
final class PendingConnections {

  /** A TLS handshake can buffer about 100 KiB. */
  private static final int MAX = 128;

  private record Group(InetAddress source, boolean isSilent) {}

  private final Optional<Certificates> certificates;

  /** Oldest first. */
  private final Map<Channel, Group> pending = new LinkedHashMap<>();

  PendingConnections(Optional<Certificates> certificates) {
    this.certificates = certificates;
  }

  /** Adds an accepted connection. With certificates, TLS starts at its first byte. */
  @SuppressWarnings("FutureReturnValueIgnored")
  void add(Channel channel) {
    InetAddress source = ((InetSocketAddress) channel.remoteAddress()).getAddress();
    put(channel, new Group(source, true)).ifPresent(Channel::close);
    channel.closeFuture().addListener(closed -> remove(channel));
    channel
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object bytes) {
                regroup(channel, new Group(source, false));
                certificates.ifPresent(
                    own ->
                        context
                            .pipeline()
                            .addAfter(context.name(), null, new SslHandler(own.fromNode())));
                context.pipeline().remove(this);
                context.fireChannelRead(bytes);
              }
            });
  }

  /** Exempts a connection from the limit. */
  synchronized void remove(Channel channel) {
    pending.remove(channel);
  }

  private synchronized void regroup(Channel channel, Group group) {
    pending.replace(channel, group);
  }

  /** Returns the connection that has to make room, if any. */
  private synchronized Optional<Channel> put(Channel channel, Group group) {
    pending.put(channel, group);
    if (pending.size() <= MAX) {
      return Optional.empty();
    }
    Map<Group, Integer> sizes = new HashMap<>();
    pending.values().forEach(each -> sizes.merge(each, 1, Integer::sum));
    int largest = Collections.max(sizes.values());
    Optional<Channel> evicted =
        pending.keySet().stream()
            .filter(each -> sizes.get(pending.get(each)) == largest)
            .findFirst();
    evicted.ifPresent(pending::remove);
    return evicted;
  }
}
