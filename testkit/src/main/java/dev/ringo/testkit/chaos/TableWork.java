package dev.ringo.testkit.chaos;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.ringo.client.RingoClient;
import dev.ringo.client.Codec;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.client.GetOptions.Read;
import dev.ringo.ring.DomainName;
import dev.ringo.client.CreateTableResult;
import dev.ringo.client.CreateTableResult.TableNotCreated;
import dev.ringo.client.TableOptions;
import dev.ringo.testkit.chaos.TableUser.Outcome;
import dev.ringo.testkit.harness.ApplicationMember;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.RecordingTable;
import dev.ringo.testkit.harness.RunLog;
import dev.ringo.testkit.history.Bound;
import dev.ringo.testkit.history.RegisterChecker;
import dev.ringo.testkit.history.RegisterHistory;
import dev.ringo.testkit.history.RegisterReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;

/**
 * Reads and changes of a few keys of one table, through the Java clients of members without copies.
 * Several users share each key.
 */
final class TableWork extends Work {

  private static final DomainName TABLE = DomainName.of("chaos-table");
  private static final int MEMBERS = 3;
  private static final int USERS_OF_KEY = 4;
  private static final int MOST_CREATIONS = 5;

  /** So short that some operations time out before the cluster removes a suspended node. */
  private static final Duration OPERATION = Duration.ofSeconds(10);

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration HEALTH = Duration.ofSeconds(5);
  private static final int MOST_OPERATIONS = RegisterHistory.LIMIT / 2;

  private final Members members;
  private final RunLog log;
  private final RegisterHistory history = new RegisterHistory();
  private final List<String> keys = new ArrayList<>();

  TableWork(ChaosOptions options, ProcessHarness cluster, RunLog log) {
    super(options);
    this.members = new Members(cluster, options.settings, log);
    this.log = log;
    for (int i = 0; i < Math.max(1, options.writers / USERS_OF_KEY); i++) {
      keys.add("key-" + i);
    }
  }

  @Override
  void start() {
    members.start(MEMBERS);
    create();
    gaps.begin(keys);
    run(options.writers, this::user);
  }

  /** Creates the table. Tries another member if one ends before its client answers. */
  private void create() {
    for (int i = 0; i < MOST_CREATIONS; i++) {
      ApplicationMember member = members.member(0);
      CompletableFuture<CreateTableResult> created =
          member.client().table(TABLE).create(TableOptions.within(TIMEOUT)).toCompletableFuture();
      Awaitility.await()
          .atMost(TIMEOUT.multipliedBy(2))
          .until(() -> created.isDone() || member.hasEnded());
      if (created.isDone() && created.join() instanceof TableNotCreated not) {
        throw new IllegalStateException("no table: " + not.failure());
      } else if (created.isDone()) {
        return;
      }
    }
    throw new IllegalStateException("no table: the clients that were to create it were removed");
  }

  private Runnable user(int number) {
    String key = keys.get(number % keys.size());
    TableUser user = new TableUser("user-" + number, key);
    return () -> {
      Outcome outcome = next(user, number % MEMBERS);
      count(outcome);
      if (outcome == Outcome.CHANGED) {
        gaps.acknowledged(key);
      }
    };
  }

  private Outcome next(TableUser user, int number) {
    // Another user may replace the member meanwhile.
    ApplicationMember member = members.member(number);
    RecordingTable table = table(member.client(), options.read, OPERATION);
    try {
      return user.next(table);
    } catch (IllegalStateException e) {
      if (member.hasEnded()) {
        return Outcome.UNKNOWN;
      }
      throw e;
    }
  }

  private RecordingTable table(RingoClient client, Read read, Duration timeout) {
    return new RecordingTable(
        client.table(TABLE, Codec.utf8(), Codec.utf8()), history, read, timeout);
  }

  @Override
  boolean isEnough() {
    return history.size() > MOST_OPERATIONS;
  }

  /** Whether copies may be lost. A partition without most of its copies stays unavailable. */
  @Override
  boolean isInOrder(int nodes) {
    RingoClient client = members.client(0);
    ClusterHealth health;
    try {
      health = client.health(HEALTH).toCompletableFuture().get(2 * HEALTH.toSeconds(), SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    return health.nodes() == nodes
        && health.away().isEmpty()
        && health.state() == ClusterHealth.State.OK;
  }

  @Override
  Findings check() {
    Map<String, String> silent = new TreeMap<>();
    for (String key : keys) {
      for (int i = 0; i < MEMBERS && !silent.containsKey(key); i++) {
        RecordingTable table = table(members.client(i), Read.CONFIRMED, TIMEOUT);
        if (new TableUser("", key).read(table) != Outcome.READ) {
          silent.put(key, "by client " + i);
        }
      }
    }
    log.say("checking the table");
    RegisterReport report = RegisterChecker.check(history, Bound.DEFAULT);
    return findings("key", silent, report, report.isClean());
  }

  @Override
  public void close() {
    members.close();
  }

  @Override
  public String toString() {
    return String.format(
        "table: %,d reads, %,d changes, %,d refused, %,d unknown, %,d not done",
        countOf(Outcome.READ),
        countOf(Outcome.CHANGED),
        countOf(Outcome.REFUSED),
        countOf(Outcome.UNKNOWN),
        countOf(Outcome.NOT_DONE));
  }
}
