package dev.ringo.node;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.ExitCode;
import dev.ringo.node.server.Endpoint;
import dev.ringo.node.server.local.ChildNode;
import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The training run for class data sharing (CDS): runs a node and its clients in this JVM, which
 * then archives the loaded classes. This halves the startup time. A second node in another process
 * makes them load the classes for remote messages, too.
 */
public final class CdsTrainingRun {

  private static final int REQUESTS = 50;
  private static final Duration GATEWAY_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private CdsTrainingRun() {}

  public static void main(String[] args) throws IOException {
    List<Integer> ports = freePorts();
    startInProcess(ports);
    List<String> joining = start(List.of(0, 0, 0));
    joining.addAll(List.of("--until-stdin-ends", "--join", "127.0.0.1:" + ports.get(0)));
    ChildNode other = ChildNode.start("other", ChildNode.java(joining));
    int exitCode = ExitCode.FAILED;
    try {
      // The second node reports by itself why it cannot start.
      if (other.awaitReady().isEmpty()) {
        throw CommandFailure.failed("the other node did not start");
      }
      Endpoint gateway = new Endpoint("127.0.0.1", ports.get(1));
      awaitGateway(gateway);
      request("http://" + gateway);
      exitCode = ExitCode.OK;
    } catch (RuntimeException e) {
      System.err.println("the CDS training run failed: " + e);
    }
    other.requestStop();
    System.exit(exitCode);
  }

  private static void startInProcess(List<Integer> ports) {
    List<String> args = start(ports);
    // The second node exits soon, so there is no point in handing over to it.
    args.addAll(List.of("--set", "ringo.leave.hand-over-on-shutdown=off"));
    Thread node = new Thread(() -> execute(args), "ringo-training");
    node.setDaemon(true);
    // Without this halt, the second node would wait for this one.
    node.setUncaughtExceptionHandler(
        (thread, failure) -> {
          System.err.println("the CDS training run failed: " + failure);
          Runtime.getRuntime().halt(ExitCode.FAILED);
        });
    node.start();
  }

  private static List<String> start(List<Integer> ports) {
    List<String> args = new ArrayList<>(List.of("start", "--port", ports.get(0).toString()));
    args.addAll(List.of("--http-port", ports.get(1).toString()));
    return args;
  }

  /** Waits for the gateway of this JVM's node, which may open after that of the second node. */
  private static void awaitGateway(Endpoint gateway) {
    long begin = System.nanoTime();
    while (!gateway.isListening()) {
      if (System.nanoTime() - begin > GATEWAY_TIMEOUT.toNanos()) {
        throw CommandFailure.failed("the gateway at " + gateway + " did not open");
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private static void request(String gateway) {
    execute(List.of("create", "training", "--url", gateway));
    for (int i = 0; i < REQUESTS; i++) {
      execute(List.of("put", "training", "key-" + i, "value", "--url", gateway));
      execute(List.of("get", "training", "key-" + i, "--url", gateway));
    }
    execute(List.of("table", "create", "table", "--url", gateway));
    execute(List.of("table", "put", "table", "key", "value", "--url", gateway));
    execute(List.of("table", "get", "table", "key", "--url", gateway));
    // Its exit code does not matter: two nodes cannot keep three replicas.
    String[] status = {"status", "--url", gateway};
    Main.ringo(status).execute(status);
    Stream.of("domains", "ls").forEach(command -> execute(List.of(command, "--url", gateway)));
  }

  private static void execute(List<String> args) {
    String[] arguments = args.toArray(String[]::new);
    if (Main.ringo(arguments).execute(arguments) != ExitCode.OK) {
      throw CommandFailure.failed("command failed: " + String.join(" ", args));
    }
  }

  private static List<Integer> freePorts() throws IOException {
    try (ServerSocket cluster = new ServerSocket(0);
        ServerSocket http = new ServerSocket(0)) {
      return List.of(cluster.getLocalPort(), http.getLocalPort());
    }
  }
}
