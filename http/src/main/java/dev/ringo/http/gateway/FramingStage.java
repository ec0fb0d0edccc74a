package dev.ringo.http.gateway;

import akka.stream.TLSProtocol.SessionBytes;
import akka.stream.TLSProtocol.SslTlsInbound;
import akka.util.ByteString;
import akka.util.ByteStringBuilder;
import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.Charge;
import dev.ringo.http.exchange.FlowStage;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The stage that passes complete heads and parts of bodies to Akka HTTP's parser. After a fault in
 * a body, the parser sees a truncated body. Instead of a faulty head, it gets a request with the
 * fault's name as its method, which {@link UnreadableRequest} answers in request order.
 */
final class FramingStage extends FlowStage<ByteString, SslTlsInbound> {

  /** Request head size in bytes that is not charged to the budget. */
  private static final int SHORT_HEAD = 4096;

  /** Number of small arrays after which they are compacted, as each has a memory overhead. */
  private static final int MAX_PIECES = 16;

  private final ByteBudget heads;
  private final Optional<RawHeads> rawHeads;

  /**
   * Creates the stage for one connection.
   *
   * @param heads the shared budget for large request heads, which unauthenticated clients can send
   * @param rawHeads takes the heads if the parser must not see them
   */
  FramingStage(ByteBudget heads, Optional<RawHeads> rawHeads) {
    this.rawHeads = rawHeads;
    this.heads = heads;
  }

  @Override
  protected FlowLogic logic() {
    return new Logic();
  }

  /**
   * Builds the parser's input from one network read. Each piece of a chunked body becomes a chunk:
   * Akka HTTP buffers whole chunks, which hides their progress, and limits them to 1 MiB.
   */
  private final class Rewriter implements Framing.Listener {

    private final ByteStringBuilder output = new ByteStringBuilder();
    private final ByteString bytes;

    /** How many of the bytes {@link Framing} has read before. */
    private final int origin;

    Rewriter(ByteString bytes, int origin) {
      this.bytes = bytes;
      this.origin = origin;
    }

    @Override
    public void onHead(int from, int to) {
      ByteString head = bytes.slice(origin + from, origin + to);
      output.append(rawHeads.map(raw -> raw.replace(head)).orElse(head));
    }

    @Override
    public void onData(int from, int to, boolean isChunked) {
      ByteString data = bytes.slice(origin + from, origin + to);
      if (isChunked) {
        write(Integer.toHexString(data.size()) + "\r\n");
        output.putBytes(data.toArrayUnsafe());
        write("\r\n");
      } else {
        output.append(data);
      }
    }

    @Override
    public void onChunkedBodyEnd() {
      write("0\r\n\r\n");
    }

    private void write(String text) {
      output.putBytes(text.getBytes(StandardCharsets.US_ASCII));
    }
  }

  private final class Logic extends FlowLogic {

    private final Framing framing = new Framing();
    private final Charge charge = Charge.to(heads);
    private ByteString held = ByteString.emptyByteString();
    private int pieces;
    private int charged;
    private boolean isRefused;

    @Override
    public void postStop() {
      charge.close();
    }

    @Override
    public void onPush() {
      ByteString bytes = grab(in);
      if (isRefused) {
        // Closing with unread bytes would reset the connection, and might lose the reply.
        pull(in);
        return;
      }
      ByteString all = held.concat(bytes);
      Rewriter rewriter = new Rewriter(all, held.size());
      int passed = framing.read(bytes.toArrayUnsafe(), rewriter);
      hold(passed == 0 ? all : bytes.drop(passed), passed > 0);
      ByteString checked = rewriter.output.result().compact();
      Optional<Framing.Fault> fault = framing.fault().or(this::chargeHead);
      if (fault.isPresent()) {
        refuse(checked, fault.get());
      } else if (checked.isEmpty()) {
        pull(in);
      } else {
        pass(checked);
      }
    }

    private void hold(ByteString remaining, boolean isNew) {
      pieces = isNew ? 0 : pieces + 1;
      held = pieces % MAX_PIECES == 0 ? remaining.compact() : remaining;
    }

    private Optional<Framing.Fault> chargeHead() {
      int bytes = Math.max(0, framing.headBytes() - SHORT_HEAD);
      // Most heads are short, and need not wait for the budget's lock.
      if (bytes != charged && !charge.hold(bytes)) {
        return Optional.of(Framing.Fault.BUSY);
      }
      charged = bytes;
      return Optional.empty();
    }

    /** Passes bytes on in the form that Akka HTTP's parser takes, also without encryption. */
    private void pass(ByteString bytes) {
      push(out, new SessionBytes(null, bytes));
    }

    private void refuse(ByteString checked, Framing.Fault fault) {
      isRefused = true;
      held = ByteString.emptyByteString();
      charge.close();
      ByteString last =
          framing.isInBody()
              ? checked
              : checked.concat(ByteString.fromString(fault.name() + " / HTTP/1.1\r\n\r\n"));
      if (!last.isEmpty()) {
        pass(last);
      }
      complete(out);
      pull(in);
    }
  }
}
