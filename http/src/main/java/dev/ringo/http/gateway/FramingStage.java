package dev.ringo.http.gateway;

import akka.stream.TLSProtocol.SessionBytes;
import akka.stream.TLSProtocol.SslTlsInbound;
import akka.util.ByteString;
import dev.ringo.http.exchange.FlowStage;
import java.io.ByteArrayOutputStream;
import java.time.Duration;

/**
 * The stage that passes substitutes for heads, and parts of bodies, to Akka HTTP's parser. It
 * passes one request at a time, as the parser would turn all pipelined ones into objects at once.
 * After a fault in a body, the parser sees a truncated body. Instead of a faulty head, it gets
 * {@link RawHead#UNREADABLE}, which is answered in request order.
 */
final class FramingStage extends FlowStage<ByteString, SslTlsInbound> {

  private static final byte[] NO_BYTES = {};
  private static final ByteString LINE_END = ByteString.fromString("\r\n");
  private static final ByteString LAST_CHUNK = ByteString.fromString("0\r\n\r\n");

  private final Connections.Connection connection;
  private final Turns turns;
  private final PortHandler port;
  private final Duration headTimeout;

  /**
   * Creates the stage for one connection.
   *
   * @param headTimeout from the first byte of a head to its last
   */
  FramingStage(
      Connections.Connection connection, Turns turns, PortHandler port, Duration headTimeout) {
    this.connection = connection;
    this.turns = turns;
    this.port = port;
    this.headTimeout = headTimeout;
  }

  @Override
  protected FlowLogic logic() {
    return new Logic();
  }

  private final class Logic extends FlowLogic implements Framing.Listener {

    private final Framing framing = new Framing();

    /** The last bytes from the network. They stay until the parser asks for more. */
    private byte[] input = NO_BYTES;

    private int offset;
    private ByteString output = ByteString.emptyByteString();

    /**
     * The data of all chunks in the input, which become one. So a chunk's progress shows before it
     * is complete, and tiny chunks cost little. Null if there is none.
     */
    private ByteArrayOutputStream chunks;

    private long charged;
    private boolean isTiming;
    private boolean isLastRequest;
    private boolean discards;

    @Override
    public void onPush() {
      input = grab(in).toArrayUnsafe();
      offset = 0;
      read();
    }

    @Override
    public void onPull() {
      if (!hasBeenPulled(in)) {
        read();
      }
    }

    @Override
    public void onUpstreamFinish() {
      if (offset == input.length || discards) {
        completeStage();
      }
    }

    private void read() {
      while (!discards && offset < input.length && output.isEmpty()) {
        offset = framing.read(input, offset, this);
        endChunk();
        framing.fault().ifPresent(this::refuse);
        discards |= isLastRequest && !framing.isInBody();
      }
      boolean needsMore = output.isEmpty();
      if (needsMore || discards) {
        input = NO_BYTES;
        offset = 0;
      }
      // The array of an incomplete head grows by doubling.
      long held = input.length + 2L * framing.incompleteBytes();
      connection.addBuffered(held - charged);
      charged = held;
      setTimer(!discards && framing.incompleteBytes() > 0 && !framing.isInBody());
      if (!needsMore) {
        push(out, new SessionBytes(null, output));
        output = ByteString.emptyByteString();
      }
      if (isClosed(in) && offset == input.length) {
        completeStage();
      } else if (framing.fault().isPresent() && framing.isInBody()) {
        complete(out);
      }
      // Closing with unread bytes would reset the connection, and might lose the reply.
      if ((needsMore || discards) && !isClosed(in) && !hasBeenPulled(in)) {
        pull(in);
      }
    }

    private void setTimer(boolean isOn) {
      if (isOn && !isTiming) {
        scheduleOnce(headTimeout, headTimeout);
      } else if (isTiming && !isOn) {
        cancelTimer(headTimeout);
      }
      isTiming = isOn;
    }

    @Override
    public void onTimer(Object key) {
      refuse(Framing.Fault.TOO_SLOW);
      read();
    }

    private void refuse(Framing.Fault fault) {
      discards = true;
      if (!framing.isInBody()) {
        turns.setFault(fault);
        onHead(RawHead.UNREADABLE);
      }
    }

    @Override
    public void onHead(RawHead head) {
      discards |= !turns.putHead(head);
      isLastRequest = head.isLast();
      output = head.substitute(port.confirmsEmptyBodies());
    }

    @Override
    public void onData(int from, int to, boolean isChunked) {
      if (isChunked) {
        chunks = chunks == null ? new ByteArrayOutputStream(to - from) : chunks;
        chunks.write(input, from, to - from);
      } else {
        // Not compacted: the parser keeps the array of the last head that it has seen.
        output = output.concat(ByteString.fromArrayUnsafe(input, from, to - from));
      }
    }

    @Override
    public void onChunkedBodyEnd() {
      endChunk();
      output = output.concat(LAST_CHUNK);
    }

    private void endChunk() {
      if (chunks != null) {
        output =
            output
                .concat(ByteString.fromString(Integer.toHexString(chunks.size()) + "\r\n"))
                .concat(ByteString.fromArrayUnsafe(chunks.toByteArray()))
                .concat(LINE_END);
        chunks = null;
      }
    }
  }
}
