package dev.ringo.testkit.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A client of a running store. Servers that a benchmark started exit with its process.
 *
 * @param put fails if the value may have fewer replicas than the store promises by default
 * @param get returns the value of a key, or null if it has none
 * @param isBlocking whether a call blocks until the reply, so that each request needs a thread
 * @param onClose closes the client
 * @param restart stops all servers, runs a step, and starts them again; empty if that is not
 *     supported
 */
record Peer(
    BiFunction<byte[], byte[], CompletionStage<?>> put,
    Function<byte[], CompletionStage<byte[]>> get,
    boolean isBlocking,
    Runnable onClose,
    Optional<Consumer<Runnable>> restart)
    implements AutoCloseable {
  Peer(
      BiFunction<byte[], byte[], CompletionStage<?>> put,
      Function<byte[], CompletionStage<byte[]>> get,
      boolean isBlocking,
      Runnable onClose) {
    this(put, get, isBlocking, onClose, Optional.empty());
  }

  Peer withRestart(Consumer<Runnable> action) {
    return new Peer(put, get, isBlocking, onClose, Optional.of(action));
  }

  /** Returns a client that does not block and need not be closed. */
  static Peer of(
      BiFunction<byte[], byte[], CompletionStage<?>> put,
      Function<byte[], CompletionStage<byte[]>> get) {
    return new Peer(put, get, false, () -> {});
  }

  /** Returns this client with a separate set of keys. */
  Peer withKeyPrefix(String prefix) {
    UnaryOperator<byte[]> prefixed = key -> (prefix + new String(key, UTF_8)).getBytes(UTF_8);
    return new Peer(
        (key, value) -> put.apply(prefixed.apply(key), value),
        get.compose(prefixed),
        isBlocking,
        onClose);
  }

  @Override
  public void close() {
    onClose.run();
  }
}
