package dev.ringo.testkit.simulation;

import java.util.function.Consumer;
import java.util.function.Supplier;

/** A human-readable trace: a line for each step, and indented lines for its effects. */
final class Trace {

  private final boolean enabled;
  private final Consumer<String> lines;

  private Trace(boolean enabled, Consumer<String> lines) {
    this.enabled = enabled;
    this.lines = lines;
  }

  static Trace to(Consumer<String> lines) {
    return new Trace(true, lines);
  }

  static Trace off() {
    return new Trace(false, line -> {});
  }

  void step(long time, Supplier<String> message) {
    if (enabled) {
      lines.accept(String.format("%6d ms  %s", time, message.get()));
    }
  }

  void log(Supplier<String> message) {
    if (enabled) {
      lines.accept("             " + message.get());
    }
  }
}
