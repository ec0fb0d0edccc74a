package dev.ringo.testkit.chaos;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.RingoClient;
import dev.ringo.testkit.harness.ApplicationMember;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.RunLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;

/**
 * Client members, whose Java clients a run uses. A member that the cluster removed, which happens
 * on a busy machine, is replaced. Thread-safe.
 */
final class Members implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int MAX_JOINS = 5;

  private final ProcessHarness cluster;
  private final Config settings;
  private final RunLog log;
  private final List<ApplicationMember> members = new ArrayList<>();

  /**
   * Prepares members.
   *
   * @param settings of the nodes, in the form {@code KEY=VALUE}
   */
  Members(ProcessHarness cluster, String[] settings, RunLog log) {
    this.cluster = cluster;
    this.settings = ConfigFactory.parseString(String.join("\n", settings));
    this.log = log;
  }

  synchronized void start(int count) {
    for (int i = 0; i < count; i++) {
      members.add(join());
    }
  }

  private ApplicationMember join() {
    for (int i = 0; i < MAX_JOINS; i++) {
      Awaitility.await("a running node").atMost(TIMEOUT).until(() -> !cluster.nodes().isEmpty());
      ApplicationMember member = ApplicationMember.join(settings.withFallback(cluster.joining()));
      CompletableFuture<Boolean> found = member.client().awaitNodes(TIMEOUT).toCompletableFuture();
      Awaitility.await()
          .atMost(TIMEOUT.multipliedBy(2))
          .until(() -> found.isDone() || member.isTerminated());
      if (found.getNow(false)) {
        return member;
      }
      log.info("a client did not find the cluster, or was removed immediately");
      member.close();
    }
    throw new IllegalStateException("a client cannot join the cluster");
  }

  RingoClient client(int number) {
    return member(number).client();
  }

  /** Returns a member. If it has terminated, a new one joins first. */
  synchronized ApplicationMember member(int number) {
    if (members.get(number).isTerminated()) {
      log.info("the others removed the client " + number + ": it rejoins");
      members.set(number, join());
    }
    return members.get(number);
  }

  @Override
  public synchronized void close() {
    // Terminate concurrently, because leaving the cluster is slow.
    members.forEach(member -> member.system().terminate());
    members.forEach(ApplicationMember::close);
  }
}
