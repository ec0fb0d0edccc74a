package dev.ringo.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.NotSerializableException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decodes frames from another member. A member that connects first sends a handshake: this member's
 * token, and then its own address if it also reads from the channel.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class IncomingFrames extends ByteToMessageDecoder {
  private static final Logger LOG = LoggerFactory.getLogger(IncomingFrames.class);
  private static final int MAX_HANDSHAKE_BYTES = 1024;

  private final Frames frames;
  private final int maxFrameBytes;

  /** The check of the first frame; empty if the other member is trusted. */
  private Optional<Predicate<byte[]>> handshake;

  IncomingFrames(Frames frames, int maxFrameBytes, Optional<Predicate<byte[]>> handshake) {
    this.frames = frames;
    this.maxFrameBytes = maxFrameBytes;
    this.handshake = handshake;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> none) {
    while (in.isReadable(Integer.BYTES)) {
      int length = in.getInt(in.readerIndex());
      if (length < 0 || length > (handshake.isEmpty() ? maxFrameBytes : MAX_HANDSHAKE_BYTES)) {
        // Others than members must not be able to flood the log.
        if (handshake.isEmpty()) {
          LOG.warn(
              "Closing the connection to {}: a frame has {} bytes, and the maximum is {}",
              context.channel().remoteAddress(),
              length,
              maxFrameBytes);
        }
        refuse(context, in);
      } else if (in.isReadable(Integer.BYTES + length)) {
        ByteBuf frame = in.skipBytes(Integer.BYTES).readSlice(length);
        if (handshake.isEmpty()) {
          deliver(frame);
        } else if (handshake.get().test(ByteBufUtil.getBytes(frame))) {
          handshake = Optional.empty();
        } else {
          refuse(context, in);
        }
      } else {
        return;
      }
    }
  }

  private static void refuse(ChannelHandlerContext context, ByteBuf in) {
    in.skipBytes(in.readableBytes());
    context.close();
  }

  /** Delivers a message. One that cannot be read must not close the connection. */
  private void deliver(ByteBuf frame) {
    try {
      frames.deliver(frame.nioBuffer());
    } catch (RuntimeException | NotSerializableException e) {
      LOG.error("Failed to deserialize an incoming message", e);
    }
  }

  /** Closes the connection: the other process has gone, or is not a member. */
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("{}: {}", context.channel().remoteAddress(), cause.toString());
    context.close();
  }
}
