package dev.ringo.testkit.example;

import akka.NotUsed;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.StashBuffer;
import akka.cluster.typed.Cluster;
import akka.japi.Pair;
import akka.stream.BoundedSourceQueue;
import akka.stream.QueueOfferResult;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.typesafe.config.Config;
import dev.ringo.client.Domain;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.cluster.Membership;
import dev.ringo.embedded.RingoStore;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateResult;
import dev.ringo.model.CreateResult.CreateFailed;
import dev.ringo.model.CreateTableResult;
import dev.ringo.model.CreateTableResult.TableNotCreated;
import dev.ringo.model.DomainEntry;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.UpdateResult;
import dev.ringo.model.UpdateResult.UnknownUpdate;
import dev.ringo.model.UpdateResult.Updated;
import dev.ringo.model.ValueResult;
import dev.ringo.model.ValuesResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An example application. It archives the visits of a site's pages in a Ringo domain, and keeps the
 * visitors' sessions in a table. It is a member of Ringo's cluster, and holds replicas if its roles
 * say so.
 *
 * <pre>
 *   starting --domain and table are there--> archiving
 * </pre>
 */
final class VisitArchive extends AbstractBehavior<VisitArchive.Command> {

  sealed interface Command {}

  /**
   * A visit of a page.
   *
   * @param id a unique id
   */
  record Visit(String id, String page, String visitor, Instant at) {}

  /**
   * The state of a visitor.
   *
   * @param lastPage the page that was visited at {@code lastAt}
   */
  record Session(String lastPage, Instant lastAt, int visits) {

    static final Session NEW = new Session("", Instant.MIN, 0);

    Session with(Visit visit) {
      return visit.at().isBefore(lastAt)
          ? new Session(lastPage, lastAt, visits + 1)
          : new Session(visit.page(), visit.at(), visits + 1);
    }
  }

  /** Archives a visit. The answer comes when the visit is stored and counted, or has failed. */
  record Archive(Visit visit, ActorRef<Answer> replyTo) implements Command {}

  /** Asks for all visits of a page. */
  record VisitsOf(String page, ActorRef<ValuesResult<Visit>> replyTo) implements Command {}

  /** Asks for the session of a visitor. */
  record SessionOf(String visitor, ActorRef<ValueResult<Session>> replyTo) implements Command {}

  private record Created(Optional<Failure> failure) implements Command {}

  /** The outcome of archiving a visit. */
  enum Answer {
    ARCHIVED,
    /**
     * The visit may be stored and counted. If it is archived again within ten minutes, it is stored
     * only once, but may be counted twice.
     */
    UNKNOWN,
    /** The visit is not counted, and may not be stored. Try again a little later. */
    REFUSED
  }

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final PutOptions PUT = PutOptions.within(PATIENCE);
  private static final int QUEUE = 1_000;

  private final Domain<String, Visit> visits;
  private final Table<String, Session> sessions;
  private final BoundedSourceQueue<Archive> queue;

  private VisitArchive(
      ActorContext<Command> context,
      Domain<String, Visit> visits,
      Table<String, Session> sessions) {
    super(context);
    this.visits = visits;
    this.sessions = sessions;
    this.queue = startStream(context.getSystem(), visits, sessions);
  }

  /** Starts the application as a member of the cluster in the configuration. */
  static ActorSystem<Command> start(Config config) {
    return ActorSystem.create(create(), "ringo", config);
  }

  static Behavior<Command> create() {
    return Behaviors.withStash(
        QUEUE,
        stash ->
            Behaviors.setup(
                context -> {
                  ActorSystem<?> system = context.getSystem();
                  if (Cluster.get(system).selfMember().hasRole(Membership.STORE_ROLE)) {
                    RingoStore.start(system);
                  }
                  return starting(context, stash);
                }));
  }

  private static Behavior<Command> starting(
      ActorContext<Command> context, StashBuffer<Command> stash) {
    RingoClient ringo = RingoClient.get(context.getSystem());
    Domain<String, Visit> visits = domain(ringo);
    Table<String, Session> sessions = table(ringo);
    context.pipeToSelf(
        ringo
            .awaitNodes(Duration.ofMinutes(1))
            .thenCompose(
                isThere -> visits.create().thenCombine(sessions.create(), VisitArchive::failure)),
        (failure, bug) ->
            new Created(
                bug == null ? failure : Optional.of(new Failure(Reason.INVALID, bug.toString()))));
    return Behaviors.receive(Command.class)
        .onMessage(
            Created.class,
            created -> {
              if (created.failure().isPresent()) {
                Failure failure = created.failure().get();
                context.getLog().warn("not everything is there yet: {}", failure.message());
                boolean isHopeless = failure.reason() == Reason.INVALID;
                return isHopeless ? Behaviors.stopped() : starting(context, stash);
              }
              return stash.unstashAll(
                  Behaviors.setup(self -> new VisitArchive(self, visits, sessions)));
            })
        .onAnyMessage(
            other -> {
              if (!stash.isFull()) {
                stash.stash(other);
              }
              return Behaviors.same();
            })
        .build();
  }

  private static Domain<String, Visit> domain(RingoClient ringo) {
    return ringo.domain("visits", Codec.utf8(), Codec.json(Visit.class)).withPuts(PUT);
  }

  private static Table<String, Session> table(RingoClient ringo) {
    return ringo
        .table("sessions", Codec.utf8(), Codec.json(Session.class))
        .withWriteTimeout(PATIENCE);
  }

  private static Optional<Failure> failure(CreateResult domain, CreateTableResult table) {
    if (domain instanceof CreateFailed failed) {
      return Optional.of(failed.failure());
    }
    return table instanceof TableNotCreated not ? Optional.of(not.failure()) : Optional.empty();
  }

  /** Starts a stream that puts all visits, counts them, and answers the senders. */
  private static BoundedSourceQueue<Archive> startStream(
      ActorSystem<?> system, Domain<String, Visit> visits, Table<String, Session> sessions) {
    return Source.<Archive>queue(QUEUE)
        .map(archive -> Pair.create(Pair.create(archive.visit().page(), archive.visit()), archive))
        .via(
            visits
                .<Archive>putsWithContext(Domain.DEFAULT_PUT_PARALLELISM, VisitArchive::once)
                .asFlow())
        .to(
            Sink.foreachAsync(
                Domain.DEFAULT_PUT_PARALLELISM,
                done -> count(sessions, done.first(), done.second())))
        .run(system);
  }

  private static PutOptions once(Pair<String, Visit> put) {
    return PUT.withIdempotencyKey(put.second().id());
  }

  /** Counts a visit if it is stored, and answers the sender. */
  private static CompletionStage<Void> count(
      Table<String, Session> sessions, PutResult put, Archive archive) {
    Visit visit = archive.visit();
    CompletionStage<Answer> answer =
        put instanceof Stored
            ? sessions
                .update(visit.visitor(), Session.NEW, session -> session.with(visit))
                .thenApply(VisitArchive::answer)
            : CompletableFuture.completedFuture(
                put instanceof PutResult.Unknown ? Answer.UNKNOWN : Answer.REFUSED);
    return answer.thenAccept(archive.replyTo()::tell);
  }

  private static Answer answer(UpdateResult<Session> counted) {
    if (counted instanceof Updated) {
      return Answer.ARCHIVED;
    }
    return counted instanceof UnknownUpdate ? Answer.UNKNOWN : Answer.REFUSED;
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Archive.class, this::onArchive)
        .onMessage(VisitsOf.class, this::onVisitsOf)
        .onMessage(SessionOf.class, this::onSessionOf)
        .build();
  }

  private Behavior<Command> onArchive(Archive archive) {
    if (!queue.offer(archive).equals(QueueOfferResult.enqueued())) {
      archive.replyTo().tell(Answer.REFUSED);
    }
    return this;
  }

  private Behavior<Command> onVisitsOf(VisitsOf question) {
    visits.get(question.page()).thenAccept(question.replyTo()::tell);
    return this;
  }

  private Behavior<Command> onSessionOf(SessionOf question) {
    sessions.get(question.visitor()).thenAccept(question.replyTo()::tell);
    return this;
  }

  /** Returns all visits from a position on, including future ones. */
  static Source<DomainEntry<String, Visit>, NotUsed> follow(
      ActorSystem<?> system, ScanCursor from) {
    return domain(RingoClient.get(system)).follow(from);
  }
}
