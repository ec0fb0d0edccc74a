package dev.ringo.testkit.bench;

import akka.actor.Address;
import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import dev.ringo.client.RingoClient;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.RingoStore;
import dev.ringo.embedded.Services;
import dev.ringo.metadata.host.InitialImage;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.log.ProposalOutcome;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.node.server.NodeAddress;
import dev.ringo.node.server.NodeConfig;
import dev.ringo.node.server.NodeLog;
import dev.ringo.node.server.NodeOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A process of {@link MetadataBench}: a node without a gateway. Each line of its standard input
 * names a {@link Request}, and gets a line with that name and a number. The parent bounds all
 * waits.
 */
final class MetadataBenchNode {

  /** Each is answered when it is done: with the milliseconds that it took, unless stated. */
  enum Request {
    /** Waits for a current image. */
    CATCH_UP,
    /** Waits until the node is ready, and from then on renews its lease continually. */
    JOIN,
    /** Waits until the log has all its voters, and from then on commits continually. */
    START_COMMITS,
    /** Commits {@link #burstSize} records as fast as possible. */
    BURST,
    HEALTH,
    /** Answered with the megabytes in use after a full garbage collection. */
    HEAP,
    /** Answered with {@link LatencyProbe#takeLongestMillis}. */
    LONGEST_RENEWAL,
    /** Answered likewise. */
    LONGEST_COMMIT
  }

  private static final String HOST = "127.0.0.1";
  private static final String SYSTEM = "ringo";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final int BURST_IN_FLIGHT = 64;

  private final int count;
  private final SyntheticChunks chunks;
  private final ActorSystem<Void> system;
  private final MetadataLog log;
  private final LatencyProbe renewals = new LatencyProbe();
  private final LatencyProbe commits = new LatencyProbe();

  private MetadataBenchNode(NodeOptions options, int firstPort, int count) {
    this.count = count;
    chunks = new SyntheticChunks(count);
    ActorSystemSetup setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(NodeConfig.of(options, options.roles()).resolve()));
    if (options.address().port() == firstPort) {
      setup = setup.withSetup(new InitialImage(chunks.toImage()));
    }
    system = ActorSystem.create(Behaviors.empty(), SYSTEM, setup);
    system.getWhenTerminated().thenRun(MetadataBenchNode::exit);
    RingoStore.start(system);
    log = Services.of(system).member().log();
    boolean isNew = log.isNew();
    List<Address> seeds = List.of(new Address("akka", SYSTEM, HOST, firstPort));
    log.addSeeds(seeds);
    if (isNew) {
      // The others would down a member whose download takes long, and end the measurement.
      await(() -> options.address().port() == firstPort || log.hasImage());
      Cluster.get(system).joinSeedNodes(seeds);
    }
  }

  /**
   * Takes the node's directory, its port, the first node's port, the number of chunks, and
   * settings.
   */
  public static void main(String[] args) {
    PrintStream replies = System.out;
    System.setOut(System.err);
    NodeLog.configure();
    var unused =
        ProcessHandle.current().parent().orElseThrow().onExit().thenRun(MetadataBenchNode::exit);
    try {
      MetadataBenchNode node =
          new MetadataBenchNode(
              optionsOf(args), Integer.parseInt(args[2]), Integer.parseInt(args[3]));
      new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
          .lines()
          .forEach(
              line ->
                  new Thread(() -> replies.println(line + " " + node.answer(Request.valueOf(line))))
                      .start());
    } catch (IOException | RuntimeException e) {
      e.printStackTrace(System.err);
    }
    exit();
  }

  private static NodeOptions optionsOf(String[] args) throws IOException {
    NodeDirectory directory = NodeDirectory.open(Path.of(args[0]));
    return new NodeOptions(
        directory.node(),
        Optional.of(directory),
        new NodeAddress(HOST, Integer.parseInt(args[1]), 0),
        List.of(),
        Optional.empty(),
        Stream.of(args).skip(4).toList());
  }

  private static void exit() {
    Runtime.getRuntime().halt(1);
  }

  /**
   * Returns a number of records that outweighs a sixteenth of the image, and so causes a snapshot.
   */
  static int burstSize(int chunks) {
    return Math.max(BURST_IN_FLIGHT, chunks / 20);
  }

  private long answer(Request request) {
    return switch (request) {
      case CATCH_UP -> millisOf(() -> await(() -> log.hasImage() && renew()));
      case JOIN -> millisOf(this::join);
      case START_COMMITS -> millisOf(this::startCommits);
      case BURST -> millisOf(this::burst);
      case HEALTH -> millisOf(this::queryHealth);
      case HEAP -> heapMegabytes();
      case LONGEST_RENEWAL -> renewals.takeLongestMillis();
      case LONGEST_COMMIT -> commits.takeLongestMillis();
    };
  }

  private void join() {
    await(() -> RingoStore.isReady(system).toCompletableFuture().join());
    renewals.start(this::renew);
  }

  private boolean renew() {
    return log.sync(TIMEOUT).toCompletableFuture().join();
  }

  private void startCommits() {
    await(
        () ->
            log.status().filter(it -> it.voters().voters().size() == Processes.NODES).isPresent());
    commits.start(() -> commit(1) == 1);
  }

  private void burst() {
    long left = burstSize(count);
    while (left > 0) {
      long applied = commit(Math.min(left, BURST_IN_FLIGHT));
      if (applied == 0) {
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
      left -= applied;
    }
  }

  /** Proposes records at once, and returns how many were applied. */
  private long commit(long records) {
    List<CompletableFuture<ProposalOutcome>> outcomes =
        Stream.generate(
                () -> log.propose(chunks.randomMove(log.image()), TIMEOUT).toCompletableFuture())
            .limit(records)
            .toList();
    return outcomes.stream().filter(it -> it.join() == ProposalOutcome.APPLIED).count();
  }

  private void queryHealth() {
    ClusterHealth health = RingoClient.get(system).health(TIMEOUT).toCompletableFuture().join();
    if (health.missing() != count) {
      throw new IllegalStateException(
          "health has not counted " + count + " missing chunks: " + health);
    }
  }

  private static long heapMegabytes() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / 1_000_000;
  }

  private static long millisOf(Runnable action) {
    long start = System.nanoTime();
    action.run();
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }
}
