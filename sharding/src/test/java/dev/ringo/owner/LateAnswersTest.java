package dev.ringo.owner;

import static dev.ringo.client.LocalCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.LocalCluster;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.copy.Replica;
import dev.ringo.entry.EntryId;
import dev.ringo.entry.EntryScan;
import dev.ringo.entry.Frame;
import dev.ringo.log.StoredLog.Identity;
import dev.ringo.owner.ChunkOwner.LookAfter;
import dev.ringo.read.CopyReader;
import dev.ringo.read.CopyReader.Fetch;
import dev.ringo.read.CopyReader.Fetched;
import dev.ringo.read.CopyReader.ReadStatus;
import dev.ringo.read.IdentitiesRequest;
import dev.ringo.read.IdentitiesRequest.Identified;
import dev.ringo.read.OwnerMessage;
import dev.ringo.read.TableReadRequest;
import dev.ringo.read.TableValue;
import dev.ringo.read.TableValues;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkEnd;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Copies;
import dev.ringo.replication.CopiesAt;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.Protocol.Append;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.Confirmed;
import dev.ringo.replication.PutStatus;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.replication.Survey;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.store.ReplicaHost;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Answers that an owner gets from copies for which it no longer waits. The test plays the node with
 * the copies, so that it can answer late.
 */
final class LateAnswersTest {

  private static final ChunkInfo INFO = new ChunkInfo(DomainName.of("d"), 0, 0, false, false, 1);
  private static final ChunkInfo TABLE = ChunkInfo.ofTable(DomainName.of("t"), 0, 0, 1);
  private static final NodeId NODE = NodeId.random();

  /** The copy in force. It went on alone after two entries, by a forced recovery in epoch 2. */
  private static final ReplicaId OWN = new ReplicaId(NODE, 1, 1);

  private static final LogPosition FORCED = new LogPosition(epoch(2), 3);

  /** Copies that also went on alone, in epochs 3 and 4, and have returned. */
  private static final ReplicaId A = new ReplicaId(NODE, 1, 2);

  private static final ReplicaId B = new ReplicaId(NODE, 1, 3);

  private final BlockingQueue<Fetch> fetches = new LinkedBlockingQueue<>();
  private final BlockingQueue<IdentitiesRequest> identifies = new LinkedBlockingQueue<>();
  private final BlockingQueue<TableReadRequest> reads = new LinkedBlockingQueue<>();
  private final BlockingQueue<Claim> claims = new LinkedBlockingQueue<>();

  /** The keys appended to the owner's log, and the copies that were dropped. */
  private final List<String> done = new CopyOnWriteArrayList<>();

  /** Whether the test immediately answers the question which entries a copy has. */
  private volatile boolean identifiesAtOnce = true;

  /** Takes the sending of each answer to a survey. */
  private volatile Consumer<Runnable> surveyAnswers = Runnable::run;

  @AutoClose("shutdownTestKit")
  private ActorTestKit kit;

  private ActorRef<OwnerMessage> owner;

  private static Epoch epoch(int number) {
    return new Epoch(number, 7);
  }

  private static EpochRuns log(int... epochs) {
    EpochRuns log = EpochRuns.EMPTY;
    for (int epoch : epochs) {
      log = log.plus(epoch(epoch), 1);
    }
    return log;
  }

  @BeforeEach
  void startOwner() {
    startOwner(INFO, "60 s");
  }

  private void startOwner(ChunkInfo chunk, String answerWithin) {
    kit =
        ActorTestKit.create(
            "ringo",
            LocalCluster.config(
                ConfigFactory.parseMap(
                    Map.of(
                        "akka.cluster.roles",
                        List.copyOf(Membership.roles(NODE, 1, "localhost")),
                        "ringo.replication.answer-within",
                        answerWithin,
                        "ringo.replication.resend-after",
                        "20 ms"))));
    Cluster cluster = Cluster.get(kit.system());
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    ClusterView view = ClusterView.get(kit.system());
    Awaitility.await()
        .atMost(PATIENCE)
        .until(() -> view.membership().addresses().containsKey(NODE));
    kit.system().systemActorOf(host(chunk), ReplicaHost.NAME, Props.empty());
    kit.system().systemActorOf(reader(), CopyReader.NAME, Props.empty());
    OwnerSettings settings =
        OwnerSettings.from(kit.system().settings().config().getConfig("ringo"));
    TestProbe<ClusterSharding.ShardCommand> shard = kit.createTestProbe();
    owner =
        kit.spawn(ChunkOwner.create(chunk.id(), shard.ref(), settings, NodeLimits.of(settings)));
  }

  private Behavior<ReplicaHost.Command> host(ChunkInfo chunk) {
    return Behaviors.setup(
        context -> {
          ReplicaLog log = new ReplicaLog();
          CopiesAt copies = new CopiesAt(FORCED, new Copies(List.of(OWN)), FORCED);
          log.apply(
              new ReplicaLog.Snapshot(
                  OWN, chunk, epoch(4), log(1, 1, 2), 3, ChunkEnd.NONE, false, List.of(copies)));
          ActorRef<Replica.Append> replica =
              context.spawn(
                  Behaviors.receiveMessage(
                      message -> {
                        append(log, message.append());
                        message
                            .replyTo()
                            .tell(new Replica.AppendReply(log.reply(message.append(), false)));
                        return Behaviors.same();
                      }),
                  "replica");
          return Behaviors.receiveMessage(
              message -> {
                if (message instanceof ReplicaHost.AskForCopy ask) {
                  Survey.Found found = new Survey.Found(chunk, log.copies(), log.promised());
                  Survey.Answer answer = new Survey.Answer(OWN, Optional.of(found), Epoch.NONE);
                  surveyAnswers.accept(
                      () -> ask.replyTo().tell(new ReplicaHost.Answered(ask.survey(), answer, 0)));
                } else if (message instanceof ReplicaHost.ClaimCopy ask) {
                  log.claimed(ask.claim()).ifPresent(log::apply);
                  claims.add(ask.claim());
                  ask.replyTo().tell(new Replica.ClaimReply(log.reply(ask.claim()), replica));
                } else if (message instanceof ReplicaHost.DropCopy drop) {
                  done.add(nameOf(drop.replica()));
                }
                return Behaviors.same();
              });
        });
  }

  private static String nameOf(ReplicaId copy) {
    return "dropped " + (copy.equals(A) ? "A" : "B");
  }

  private void append(ReplicaLog log, Append append) {
    Optional<ReplicaLog.Event> event = log.appended(append);
    event.ifPresent(log::apply);
    if (event.isPresent()) {
      append.batches().stream()
          .filter(batch -> batch.kind() == Batch.Kind.DATA)
          .forEach(
              batch -> {
                for (EntryScan scan = new EntryScan(batch.bytes(), 0); scan.next(); ) {
                  done.add(new String(scan.frame().key(), StandardCharsets.UTF_8));
                }
              });
    }
  }

  private Behavior<CopyReader.Command> reader() {
    return Behaviors.receiveMessage(
        message -> {
          if (message instanceof Fetch fetch) {
            fetches.add(fetch);
          } else if (message instanceof IdentitiesRequest identify && identifiesAtOnce) {
            answer(identify, List.of());
          } else if (message instanceof IdentitiesRequest identify) {
            identifies.add(identify);
          } else if (message instanceof TableReadRequest read) {
            reads.add(read);
          } else if (message instanceof CopyReader.ConfirmEpoch ask) {
            Confirmed confirmed = new Confirmed(ask.confirm().epoch(), ask.confirm().round());
            ask.replyTo().tell(new CopyReader.EpochConfirmed(ask.replica(), confirmed));
          }
          return Behaviors.same();
        });
  }

  private static void answer(IdentitiesRequest ask, List<Identity> identities) {
    ask.replyTo()
        .tell(new Identified(ask.request(), identities, ask.from(), 0, 0, ask.upTo(), 0, true));
  }

  /** Returns entries with keys such as a0, a1, a2. */
  private static byte[] frames(String name, int count) {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    for (int i = 0; i < count; i++) {
      byte[] key = (name + i).getBytes(StandardCharsets.UTF_8);
      EntryId id = EntryId.at(Instant.now().getEpochSecond());
      frames.writeBytes(Frame.encode(id, 0, key, new byte[] {1, 2, 3}));
    }
    return frames.toByteArray();
  }

  /** Reports a returned copy repeatedly, until its owner asks for its entries. */
  private Fetch callUntilFetched(ReplicaId copy, int epoch) {
    return Awaitility.await()
        .atMost(PATIENCE)
        .until(
            () -> {
              call(copy, epoch);
              return fetches.poll(100, TimeUnit.MILLISECONDS);
            },
            fetch -> fetch != null && fetch.replica().equals(copy));
  }

  private void call(ReplicaId copy, int epoch) {
    EpochRuns log = log(1, 1, epoch, epoch, epoch);
    owner.tell(
        new LookAfter(INFO.id(), copy, epoch(epoch), log, new LogPosition(epoch(epoch), 3), false));
  }

  /** Returns the copy's entries after the first two. */
  private static void answer(Fetch ask, int epoch, String name) {
    Batch batch = new Batch(epoch(epoch), 3, 3, Batch.Kind.DATA, frames(name, 3));
    ask.replyTo().tell(new Fetched(ask.request(), List.of(batch)));
  }

  private void loseOwnership() {
    Epoch lost = claims.stream().map(Claim::epoch).max(Epoch::compareTo).orElseThrow();
    claims.clear();
    owner.tell(new ChunkOwner.LinkEnded(lost));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLatePageIsNotTakenForOneOfAnotherCopy(boolean isOwnedAnew) {
    Fetch ofA = callUntilFetched(A, 3);
    if (isOwnedAnew) {
      loseOwnership();
    }
    Fetch ofB = callUntilFetched(B, 4);

    answer(ofA, 3, "a");
    answer(ofB, 4, "b");
    Awaitility.await()
        .atMost(PATIENCE)
        .until(
            () -> {
              call(B, 4);
              return done.contains("dropped B");
            });

    // The owner drops the copy again each time it calls.
    assertThat(done.stream().distinct()).containsExactly("b0", "b1", "b2", "dropped B");
    assertThat(done).filteredOn(key -> !key.startsWith("dropped")).hasSize(3);
  }

  /** The copy follows a claimant that came to nothing. */
  @Test
  void anOwnerThatACopyRefusesAndWantsToEndItsChunkGoesOn() {
    callUntilFetched(A, 3);
    LogPosition forced = new LogPosition(epoch(9), 3);
    owner.tell(new LookAfter(INFO.id(), B, epoch(9), log(1, 1, 9), forced, true));
    TestProbe<PutReply> replies = kit.createTestProbe(PutReply.class);
    owner.tell(new PutBatch(1, INFO.id(), false, Origin.WRITER, frames("k", 1), replies.ref()));
    assertThat(replies.receiveMessage(PATIENCE).statuses()).containsExactly(PutStatus.STORED);
  }

  @Test
  void whatACopyHadInAnEarlierOwnershipIsNotTakenForStored() throws Exception {
    byte[] entry = frames("k", 1);
    Frame frame = Frame.at(entry, 0);
    TestProbe<PutReply> replies = kit.createTestProbe(PutReply.class);
    PutBatch put = new PutBatch(1, INFO.id(), false, Origin.WRITER, entry, replies.ref());
    identifiesAtOnce = false;
    owner.tell(put);
    IdentitiesRequest before = identifies.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    loseOwnership();
    owner.tell(put);
    Awaitility.await().atMost(PATIENCE).until(() -> !claims.isEmpty());
    IdentitiesRequest now =
        Awaitility.await()
            .atMost(PATIENCE)
            .until(identifies::poll, ask -> ask != null && ask.upTo() > before.upTo());

    // The entry was in the log then, and was removed before it was committed.
    identifiesAtOnce = true;
    answer(before, List.of(new Identity(3, frame.id(), frame.contentHash(), Optional.empty())));
    answer(now, List.of());
    Awaitility.await()
        .atMost(PATIENCE)
        .until(
            () -> {
              for (IdentitiesRequest ask = identifies.poll();
                  ask != null;
                  ask = identifies.poll()) {
                answer(ask, List.of());
              }
              return done.contains("k0");
            });

    PutReply reply = replies.receiveMessage(PATIENCE);
    assertThat(reply.statuses()).containsExactly(PutStatus.STORED);
    assertThat(done).containsExactly("k0");
  }

  /** On a busy machine, each survey takes longer than a request may wait for it. */
  @Test
  void aSurveyOutlastsTheRequestThatStartedIt() throws Exception {
    kit.shutdownTestKit();
    startOwner(INFO, "10 ms");
    BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
    surveyAnswers = held::add;
    TestProbe<PutReply> replies = kit.createTestProbe(PutReply.class);
    PutBatch put = new PutBatch(1, INFO.id(), false, Origin.WRITER, frames("k", 1), replies.ref());

    Awaitility.await()
        .atMost(PATIENCE)
        .until(
            () -> {
              held.clear();
              owner.tell(put);
              replies.receiveMessage(PATIENCE);
              held.forEach(Runnable::run);
              return claims.poll(1, TimeUnit.SECONDS) != null;
            });
  }

  private static void answer(TableReadRequest ask, long version) {
    List<TableValue> values = List.of(new TableValue(version, new byte[0]));
    ask.replyTo().tell(new TableValues(ask.request(), ReadStatus.OK, values));
  }

  @Test
  void aVersionThatWasAskedForInAnEarlierOwnershipDecidesNothing() throws Exception {
    kit.shutdownTestKit();
    startOwner(TABLE, "60 s");
    TestProbe<TableWritten> replies = kit.createTestProbe(TableWritten.class);
    long[] onlyIfAbsent = {TableWrite.ABSENT};
    TableWrite write = new TableWrite(1, TABLE.id(), frames("k", 1), onlyIfAbsent, replies.ref());
    owner.tell(write);
    TableReadRequest before = reads.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    loseOwnership();
    owner.tell(write);
    TableReadRequest now = reads.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);

    answer(before, 2);
    answer(now, 0);

    assertThat(replies.receiveMessage(PATIENCE).statuses()).containsExactly(TableStatus.STORED);
    assertThat(done).containsExactly("k0");
  }
}
