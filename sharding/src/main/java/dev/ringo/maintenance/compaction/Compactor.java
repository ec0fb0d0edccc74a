package dev.ringo.maintenance.compaction;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import dev.ringo.extension.PermanentActor;
import dev.ringo.job.JobQueue;
import dev.ringo.job.Step;
import dev.ringo.journal.ConfigSection;
import dev.ringo.journal.FileJournal;
import dev.ringo.maintenance.RequestingJob;
import dev.ringo.maintenance.compaction.CompactionTask.Action;
import dev.ringo.maintenance.compaction.CompactionTask.OfBucket;
import dev.ringo.maintenance.erasure.ReplicaActors;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.model.DomainEnd;
import dev.ringo.model.ScanCursor;
import dev.ringo.monitoring.Quotas;
import dev.ringo.objects.CompactionRule;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.request.scan.DomainEnds;
import dev.ringo.request.scan.ScanRequests;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeProfile;
import dev.ringo.rpc.ControlMessage;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The job that runs a {@link BucketCompaction} for each bucket with replicas on this node. Other
 * domains are never read.
 */
public final class Compactor implements RequestingJob<CompactionTask> {
  static final String NAME = "ringo-compactor";
  private static final String DIRECTORY = "compaction";
  static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);
  private static final int BUCKETS_PER_REQUEST = 500;

  /**
   * Asks whether a replica may be compacted now, and has the receiver compact its own.
   *
   * @param end the removed entries are superseded by entries before this position
   */
  public record Propose(DomainName bucket, long chunk, ScanCursor end, ActorRef<Vote> replyTo)
      implements ControlMessage {}

  /** The reply to {@link Propose}. */
  public record Vote(boolean approved) implements ControlMessage {}

  private final ActorSystem<?> system;
  private final ScanRequests scans;
  private final Quotas quotas;
  private final ReplicaActors actors;
  private final ClusterView view;
  private final Approvals approvals;
  private final Catalog catalog;
  private final LocalReplicaInventory local;
  private final CompactionRule rule;
  private final CompactionRule urgentRule;
  private final Map<DomainName, BucketCompaction> buckets = new HashMap<>();
  private final JobQueue<CompactionTask> queue = new JobQueue<>();
  private long polledNanos = System.nanoTime();

  private Compactor(ReplicaActors actors, Approvals approvals, ScanRequests scans, Quotas quotas) {
    this.system = actors.system();
    this.scans = scans;
    this.quotas = quotas;
    this.actors = actors;
    this.approvals = approvals;
    this.view = approvals.view();
    this.catalog = approvals.catalog();
    this.local = actors.local();
    Config config = system.settings().config().getConfig("ringo.compaction");
    ConfigSection settings = new ConfigSection(config, "ringo.compaction");
    this.rule =
        new CompactionRule(settings.positive("delay"), config.getBytes("seal-garbage"), false);

    this.urgentRule = rule.urgent(settings.positive("delay-when-full"));
  }

  /** Starts the compactor of a node that stores replicas. */
  public static void start(
      ReplicaActors actors, Approvals approvals, ScanRequests scans, Quotas quotas) {
    Compactor compactor = new Compactor(actors, approvals, scans, quotas);
    ActorSystem<?> system = actors.system();
    PermanentActor.start(
        system,
        Behaviors.receive(Propose.class).onAnyMessage(compactor::onPropose).build(),
        NAME,
        Props.empty());
    compactor.catalog.subscribe(compactor::onDomainChanged);
    compactor.local.subscribe(
        chunk -> compactor.local.replicaOf(chunk).ifPresent(it -> compactor.add(Action.TRACK, it)));
    compactor.queue.add(new CompactionTask.Poll());
    compactor.local.jobs().start("compaction", compactor.queue, compactor);
  }

  private void onDomainChanged(DomainName domain) {
    if (catalog.policy(domain).marksBucket()) {
      queue.add(new OfBucket(Action.SELECT, domain));
    }
  }

  private void add(Action action, PublishedReplica replica) {
    ChunkInfo info = replica.info();
    if (catalog.policy(info.domain()).marksBucket()) {
      queue.add(new OfBucket(action, info.domain(), info.number()));
    }
  }

  @Override
  public boolean isPaced() {
    return !isNearlyFull();
  }

  private boolean isNearlyFull() {
    return view.self()
        .map(self -> view.membership().ring().profiles().get(self.id()))
        .filter(NodeProfile::isFull)
        .isPresent();
  }

  /**
   * Refuses while the local replica is catching up, because it may still need the blobs of dead
   * entries. A nearly full node approves anyway: without space, it might never catch up.
   */
  private Behavior<Propose> onPropose(Propose request) {
    Optional<PublishedReplica> replica =
        local.replicaOf(ChunkId.of(request.chunk(), request.bucket()));
    boolean isApproved =
        (replica.map(PublishedReplica::isClosed).orElse(true) || isNearlyFull())
            && !scans.recent().anyEndsBefore(request.bucket(), request.end());
    if (isApproved && request.replyTo().path().address().hasGlobalScope()) {
      replica.ifPresent(it -> add(Action.REQUEST, it));
    }
    request.replyTo().tell(new Vote(isApproved));
    return Behaviors.same();
  }

  @Override
  public Step step(CompactionTask task) throws IOException {
    if (task instanceof OfBucket work) {
      Optional<BucketCompaction> bucket = update(work.bucket());
      return bucket.isPresent() ? bucket.get().step(work) : Step.DONE;
    }
    // Neither the entries on other nodes nor a bucket's size raise an event.
    Set<DomainName> due = new HashSet<>(buckets.keySet());
    due.removeIf(name -> update(name).isEmpty());
    long now = System.nanoTime();
    boolean pollsAll = now - polledNanos >= rule.pollInterval().toNanos();
    due.removeIf(name -> !pollsAll && !ruleOf(name).isUrgent());
    poll(due);
    polledNanos = pollsAll ? now : polledNanos;
    return Step.after(urgentRule.pollInterval());
  }

  /** A bucket at its quota is urgent, because its puts wait for compaction. */
  private CompactionRule ruleOf(DomainName bucket) {
    OptionalLong quota = quotas.reached(bucket);
    if (quota.isPresent()) {
      return urgentRule.within(quota.getAsLong());
    }
    return isNearlyFull() ? urgentRule : rule;
  }

  /** Starts, updates or ends the compaction of a domain, and returns it unless it has ended. */
  private Optional<BucketCompaction> update(DomainName domain) {
    if (catalog.policy(domain).marksBucket()
        && !catalog.isDeleted(domain)
        && !local.ofDomain(domain).isEmpty()) {
      BucketCompaction bucket =
          buckets.computeIfAbsent(
              domain,
              name ->
                  new BucketCompaction(actors, approvals, scans, rule, name, fileOf(name), queue));
      bucket.setRule(ruleOf(domain));
      return Optional.of(bucket);
    } else if (buckets.remove(domain) != null) {
      fileOf(domain).map(Path::toFile).ifPresent(File::delete);
    }
    return Optional.empty();
  }

  private Optional<Path> fileOf(DomainName bucket) {
    return local.areInMemory()
        ? Optional.empty()
        : Optional.of(
            FileJournal.directory(system)
                .resolve(DIRECTORY)
                .resolve(ChunkId.of(0, bucket).toString()));
  }

  /** Finds the buckets with new entries, without activating the others. */
  private void poll(Set<DomainName> names) {
    List<CatalogEntry> all = names.stream().flatMap(name -> catalog.find(name).stream()).toList();
    for (int from = 0; from < all.size(); from += BUCKETS_PER_REQUEST) {
      List<CatalogEntry> page = all.subList(from, Math.min(all.size(), from + BUCKETS_PER_REQUEST));
      Map<DomainName, DomainEnd> ends =
          ReplicaActors.await(
              new DomainEnds(view, approvals.rpc(), catalog, REPLY_TIMEOUT).of(page));
      for (CatalogEntry entry : page) {
        Optional<ScanCursor> end =
            Optional.ofNullable(ends.get(entry.domain())).map(DomainEnd::next);
        buckets.get(entry.domain()).onPolled(end);
      }
    }
    // Have the other replicas of damaged chunks compacted, because only they can then repair an
    // entry that was compacted here.
    local.damaged().stream()
        .filter(it -> it.isClosed() && it.stored().damage().unfound().isEmpty())
        .map(PublishedReplica::info)
        .filter(info -> names.contains(info.domain()))
        .forEach(info -> approvals.propose(info.domain(), info.number(), ScanCursor.START));
  }
}
