package dev.ringo.httpclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A list or watch as a stream of its items, which goes on where it was after a lost connection. */
final class Listing extends Spliterators.AbstractSpliterator<Map<?, ?>> {

  /** The parameter with which a request goes on after an item. */
  interface Place extends Function<Map<?, ?>, String> {}

  /** Milliseconds before a list that was cut off goes on. */
  private static final long RESUME_PAUSE = 200;

  private final Gateways gateways;
  private final GatewayRequest request;
  private final Duration limit;
  private final Duration pause;
  private final Place place;
  private final boolean isWatch;
  private String next;
  private GatewayResponse reply;

  /** The time of the first failure since the last item or sign of life. */
  private OptionalLong failingSince = OptionalLong.empty();

  private Listing(
      Gateways gateways,
      GatewayRequest request,
      String next,
      Duration limit,
      Duration pause,
      Place place) {
    super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
    this.gateways = gateways;
    this.request = request;
    this.next = next;
    this.limit = limit;
    this.pause = pause;
    this.place = place;
    isWatch = request.headers().containsValue("text/event-stream");
  }

  /**
   * Opens a list, so that its first failure is told at once.
   *
   * @param next the parameter with which it begins, or empty
   * @param pause until its next item
   * @param place is null if the list cannot go on
   */
  static <T> Stream<T> open(
      Gateways gateways,
      GatewayRequest request,
      String next,
      Duration limit,
      Duration pause,
      Place place,
      Function<Map<?, ?>, T> item)
      throws ReadException {
    Listing listing = new Listing(gateways, request, next, limit, pause, place);
    listing.connect();
    return StreamSupport.stream(listing, false).onClose(() -> listing.reply.close()).map(item);
  }

  private void connect() throws ReadException {
    UnaryOperator<GatewayRequest> from = given -> next.isEmpty() ? given : given.withQuoted(next);
    reply = gateways.call(from.apply(request), limit, opened -> opened.withIdleTimeout(pause));
  }

  @Override
  public boolean tryAdvance(Consumer<? super Map<?, ?>> action) {
    Map<?, ?> item;
    try {
      item = advance();
    } catch (ReadException failed) {
      throw new UncheckedIOException(failed);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(ReadException.unexpected(unreadable));
    }
    if (item.isEmpty()) {
      return false;
    }
    action.accept(item);
    return true;
  }

  private Map<?, ?> advance() throws IOException {
    while (true) {
      try {
        Map<?, ?> item = isWatch ? event() : line();
        failingSince = OptionalLong.empty();
        if (place != null && !item.isEmpty()) {
          next = place.apply(item);
        }
        return item;
      } catch (ReadException failed) {
        reply.close();
        long now = System.nanoTime();
        failingSince = OptionalLong.of(failingSince.orElse(now));
        boolean isTooLate = now - failingSince.getAsLong() > limit.toNanos();
        if (place == null || !failed.failure().isPassing() || isTooLate) {
          throw failed;
        }
        Gateways.sleep(RESUME_PAUSE);
        connect();
      }
    }
  }

  /** The next line, or an empty one at the end of the list. */
  private Map<?, ?> line() throws IOException {
    byte[] text = reply.readUntil('\n');
    if (text.length == 0) {
      throw ReadException.cutOff();
    }
    Map<?, ?> line = Json.object(text);
    if (!line.containsKey("end")) {
      return line;
    } else if (Boolean.TRUE.equals(line.get("end"))) {
      reply.readAllBytes();
      return Map.of();
    }
    throw ReadException.of(reply.status, reply.headers, text);
  }

  /** The next event, with its type and id among its data. */
  private Map<?, ?> event() throws IOException {
    Map<String, String> fields = new HashMap<>();
    while (true) {
      String text = new String(reply.readUntil('\n'), UTF_8);
      if (text.equals(":")) {
        failingSince = OptionalLong.empty();
      }
      int colon = text.indexOf(": ");
      if (colon > 0) {
        fields.put(text.substring(0, colon), text.substring(colon + 2));
      } else if (fields.containsKey("event")) {
        break;
      } else if (reply.isAtEnd()) {
        throw ReadException.cutOff();
      }
    }
    byte[] data = fields.get("data").getBytes(UTF_8);
    if (fields.get("event").equals("failed")) {
      throw ReadException.of(reply.status, reply.headers, data);
    }
    Map<Object, Object> event = new HashMap<>(Json.object(data));
    event.put("event", fields.get("event"));
    event.put("next", fields.get("id"));
    return event;
  }
}
