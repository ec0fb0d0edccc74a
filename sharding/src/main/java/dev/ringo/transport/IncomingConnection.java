package dev.ringo.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The handler of a connection from another member, which sends this member's token first. */
@SuppressWarnings("FutureReturnValueIgnored")
final class IncomingConnection extends SimpleChannelInboundHandler<ByteBuf> {

  private static final Logger LOG = LoggerFactory.getLogger(IncomingConnection.class);

  private final Frames frames;
  private final String token;
  private boolean knowsToken;

  IncomingConnection(Frames frames, String token) {
    this.frames = frames;
    this.token = token;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
    if (knowsToken) {
      deliver(frame);
      return;
    }
    byte[] given = new byte[frame.readableBytes()];
    frame.readBytes(given);
    knowsToken = MessageDigest.isEqual(given, token.getBytes(StandardCharsets.UTF_8));
    if (!knowsToken) {
      LOG.warn("{} does not know this member's token", context.channel().remoteAddress());
      context.close();
    }
  }

  /** Delivers a message. One that cannot be read must not end the connection. */
  private void deliver(ByteBuf frame) {
    try {
      frames.deliver(frame);
    } catch (RuntimeException e) {
      LOG.error("A message that came in could not be read", e);
    }
  }

  /** Closes the connection: the other process has gone, or is not a member. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("{}: {}", context.channel().remoteAddress(), cause.toString());
    context.close();
  }
}
