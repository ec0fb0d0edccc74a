package dev.ringo.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.RingoClient;
import dev.ringo.cluster.Membership;
import dev.ringo.model.ChunkStatus;
import dev.ringo.model.DomainEntry;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ValueResult;
import dev.ringo.model.ValuesResult;
import dev.ringo.monitoring.ClusterHealth.State;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.RingoCluster;
import dev.ringo.testkit.example.VisitArchive.Answer;
import dev.ringo.testkit.example.VisitArchive.Archive;
import dev.ringo.testkit.example.VisitArchive.Command;
import dev.ringo.testkit.example.VisitArchive.Session;
import dev.ringo.testkit.example.VisitArchive.SessionOf;
import dev.ringo.testkit.example.VisitArchive.Visit;
import dev.ringo.testkit.example.VisitArchive.VisitsOf;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the example application, including through a node failure. */
@Tag("nightly")
final class VisitArchiveIT {

  private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(5);
  private static final int VISITS = 1_000;

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(3 * AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static Config application(Config joining, List<String> roles) {
    List<String> all = Stream.concat(Stream.of("application"), roles.stream()).toList();
    return ConfigFactory.parseMap(Map.of("akka.cluster.roles", all))
        .withFallback(joining)
        .withFallback(ConfigFactory.parseResources("visit-archive.conf"))
        .withFallback(ConfigFactory.load())
        .resolve();
  }

  private static CompletionStage<Answer> archive(ActorSystem<Command> application, Visit visit) {
    return AskPattern.ask(
        application,
        replyTo -> new Archive(visit, replyTo),
        AWAIT_TIMEOUT,
        application.scheduler());
  }

  /** The numbers of answers of each kind. */
  private record Answers(AtomicInteger archived, AtomicInteger unknown) {}

  /** Archives a visit, and repeats this if the outcome is unknown. */
  private static CompletionStage<Visit> archiveWithRetries(
      ActorSystem<Command> application, Visit visit, Answers answers) {
    return archive(application, visit)
        .thenCompose(
            answer -> {
              if (answer == Answer.ARCHIVED) {
                answers.archived().incrementAndGet();
                return CompletableFuture.completedFuture(visit);
              } else if (answer == Answer.UNKNOWN) {
                answers.unknown().incrementAndGet();
              }
              return archiveWithRetries(application, visit, answers);
            });
  }

  private static List<Visit> visits() {
    List<Visit> visits = new ArrayList<>();
    for (int i = 0; i < VISITS; i++) {
      Instant at = Instant.ofEpochSecond(1_795_000_000L + i);
      visits.add(new Visit("visit-" + i, "/page/" + i % 40, "visitor " + i % 7, at));
    }
    return visits;
  }

  /** Archives all visits round-robin through the members while a node crashes, then reads them. */
  private static void archiveThrough(List<ActorSystem<Command>> applications, Runnable crash)
      throws Exception {
    List<Visit> visits = visits();
    Answers answers = new Answers(new AtomicInteger(), new AtomicInteger());
    Iterator<ActorSystem<Command>> turns =
        Stream.generate(() -> applications).flatMap(List::stream).iterator();
    ActorSystem<Command> application = applications.get(0);
    CompletionStage<List<Visit>> all =
        Source.from(visits)
            .mapAsync(100, visit -> archiveWithRetries(turns.next(), visit, answers))
            .runWith(Sink.seq(), application);
    Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> answers.archived().get() > VISITS / 4);
    crash.run();
    await(all);
    for (ActorSystem<Command> each : applications) {
      checkSessions(each, visits, answers.unknown().get());
    }

    List<DomainEntry<String, Visit>> entries =
        await(
            VisitArchive.follow(application, ScanCursor.START)
                .take(VISITS)
                .runWith(Sink.seq(), application));
    assertThat(entries).extracting(DomainEntry::value).hasSameElementsAs(visits);
    assertThat(new HashSet<>(entries).size()).as("each once").isEqualTo(VISITS);

    ValuesResult<Visit> ofPage =
        await(
            AskPattern.ask(
                application,
                replyTo -> new VisitsOf("/page/7", replyTo),
                AWAIT_TIMEOUT,
                application.scheduler()));
    assertThat(((ValuesResult.Found<Visit>) ofPage).values())
        .hasSize(VISITS / 40)
        .allMatch(visit -> visit.page().equals("/page/7"));
  }

  /** Checks the counts of the visitors. A visit may be counted twice if its outcome was unknown. */
  private static void checkSessions(
      ActorSystem<Command> application, List<Visit> visits, int unknown) throws Exception {
    Map<String, List<Visit>> byVisitor =
        visits.stream().collect(Collectors.groupingBy(Visit::visitor));
    int counted = 0;
    for (Map.Entry<String, List<Visit>> visitor : byVisitor.entrySet()) {
      ValueResult<Session> answer =
          await(
              AskPattern.ask(
                  application,
                  replyTo -> new SessionOf(visitor.getKey(), replyTo),
                  AWAIT_TIMEOUT,
                  application.scheduler()));
      Session session = ((ValueResult.Found<Session>) answer).value();
      List<Visit> own = visitor.getValue();
      assertThat(session.lastPage()).isEqualTo(own.get(own.size() - 1).page());
      assertThat(session.visits()).isGreaterThanOrEqualTo(own.size());
      counted += session.visits();
    }
    assertThat(counted).isBetween(VISITS, VISITS + unknown);
  }

  private static NodeId owner(RingoClient client) {
    List<ChunkStatus> replicas =
        client
            .replicasOf(DomainName.of("visits"), Duration.ofSeconds(10))
            .toCompletableFuture()
            .join();
    return replicas.stream().filter(ChunkStatus::owner).findFirst().orElseThrow().node().id();
  }

  @Test
  void aClientMemberKeepsArchivingWhenTheOwnersNodeCrashes() throws Exception {
    try (RingoCluster cluster = RingoCluster.start(3)) {
      ActorSystem<Command> application =
          VisitArchive.start(application(cluster.joining(), List.of()));
      try {
        archiveThrough(
            List.of(application),
            () -> cluster.crash(cluster.indexOf(owner(RingoClient.get(application)))));
        assertThat(cluster.size()).isEqualTo(3);
      } finally {
        end(application);
      }
    }
  }

  @Test
  void membersWithReplicasKeepArchivingWhenOneCrashes() throws Exception {
    List<ActorSystem<Command>> applications = new ArrayList<>();
    try {
      String first = null;
      for (int i = 0; i < 3; i++) {
        List<String> roles = List.copyOf(Membership.roles(NodeId.random(), "127.0.0.1"));
        Config address =
            ConfigFactory.parseMap(
                Map.of(
                    "akka.remote.artery.canonical.port",
                    0,
                    "akka.cluster.jmx.multi-mbeans-in-same-jvm",
                    "on",
                    // The application terminates without leaving the cluster, like a killed
                    // process.
                    "akka.coordinated-shutdown.run-by-actor-system-terminate",
                    "off",
                    "akka.cluster.seed-nodes",
                    first == null ? List.of() : List.of(first)));
        ActorSystem<Command> application = VisitArchive.start(application(address, roles));
        applications.add(application);
        if (first == null) {
          Cluster cluster = Cluster.get(application);
          first = cluster.selfMember().address().toString();
          cluster.manager().tell(Join.create(cluster.selfMember().address()));
        }
      }
      RingoClient client = RingoClient.get(applications.get(1));
      // The first application may have created the domain and the four partitions alone.
      Awaitility.await("three replicas of all chunks")
          .atMost(AWAIT_TIMEOUT)
          .until(
              () -> await(client.health(Duration.ofSeconds(5))),
              health ->
                  health.state() == State.OK
                      && health.nodes() == 3
                      && health.metadata().votersUp() == 3
                      && health.chunks() >= 5);
      archiveThrough(applications.subList(1, 3), () -> end(applications.get(0)));
    } finally {
      applications.forEach(VisitArchiveIT::end);
    }
  }

  private static void end(ActorSystem<Command> application) {
    application.terminate();
    application.getWhenTerminated().toCompletableFuture().join();
  }
}
