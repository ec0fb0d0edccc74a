package dev.ringo.http.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;

/** TLS that charges its connection for incomplete records and handshake messages. */
final class ChargedTls extends SslHandler {

  private final Connections.Connection connection;

  /** Bytes since the last decrypted ones, which the engine may have kept. */
  private long undecrypted;

  private long charged;

  private ChargedTls(SSLEngine engine, Connections.Connection connection) {
    super(engine);
    this.connection = connection;
  }

  static void addTo(ChannelPipeline pipeline, SSLEngine engine, Connections.Connection connection) {
    ChargedTls tls = new ChargedTls(engine, connection);
    pipeline.addLast(
        tls,
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext context, Object decrypted) {
            tls.undecrypted = 0;
            context.fireChannelRead(decrypted);
          }
        });
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
    undecrypted += ((ByteBuf) bytes).readableBytes();
    super.channelRead(context, bytes);
    long held = internalBuffer().capacity() + 2 * undecrypted;
    connection.addBuffered(held - charged);
    charged = held;
  }
}
