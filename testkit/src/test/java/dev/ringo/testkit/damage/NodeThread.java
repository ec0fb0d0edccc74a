package dev.ringo.testkit.damage;

import akka.actor.AbstractExtensionId;
import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import dev.ringo.node.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs {@code ringo start} in this JVM, which takes a fraction of the time of a new process. Its
 * shutdown hooks remain, so the JVM must end with {@link Runtime#halt}.
 */
final class NodeThread extends Thread {

  /** The settings that the node needs. */
  static final String SETTINGS = "akka.extensions = [\"%s\"]%n".formatted(Capture.class.getName());

  /** Passes each actor system to the thread that creates it. */
  static final class Capture extends AbstractExtensionId<Extension> {
    @Override
    public Extension createExtension(ExtendedActorSystem created) {
      ((NodeThread) Thread.currentThread()).system = Optional.of(created);
      return new Extension() {};
    }
  }

  private final String[] arguments;
  private final StringWriter errors = new StringWriter();
  private volatile Optional<ExtendedActorSystem> system = Optional.empty();

  NodeThread(List<String> options) {
    arguments = Stream.concat(Stream.of("start"), options.stream()).toArray(String[]::new);
  }

  @Override
  public void run() {
    Main.ringo(arguments).setErr(new PrintWriter(errors, true)).execute(arguments);
  }

  /** Returns the message with which the command has failed. */
  String errors() {
    return errors.toString();
  }

  /** Stops the node without leaving the cluster, and returns whether it is gone. Does not block. */
  boolean tryKill() {
    system.ifPresent(
        it ->
            CoordinatedShutdown.get(it)
                .run(
                    CoordinatedShutdown.unknownReason(),
                    Optional.of(CoordinatedShutdown.PhaseBeforeActorSystemTerminate())));
    return !isAlive() && system.stream().allMatch(it -> it.whenTerminated().isCompleted());
  }
}
