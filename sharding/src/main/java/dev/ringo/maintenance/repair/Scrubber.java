package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.ringo.extension.PermanentActor;
import dev.ringo.format.BlobRef;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Placeholder;
import dev.ringo.format.file.Disk;
import dev.ringo.format.file.EventReader;
import dev.ringo.format.file.InfoFile;
import dev.ringo.job.Jobs;
import dev.ringo.journal.FileCheck;
import dev.ringo.journal.FileCheck.Span;
import dev.ringo.journal.FileJournal;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.Replica;
import dev.ringo.replica.blob.BlobHost;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.store.BackgroundTask;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replica.table.TableFileCheck;
import dev.ringo.replica.table.TableReplica;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.DueQueue;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.ControlMessage;
import dev.ringo.storage.log.HashTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scrubber of a node: reads all replicas completely, one {@link ReplicaScrub} after the other,
 * in its own thread, and answers requests about them. The {@link Repairer} repairs the damaged
 * entries that it finds. Frames that no other replica has are corrected by the journal, or else
 * replaced with their file.
 */
public final class Scrubber {

  /** The name of the actor, the same on every node. */
  public static final String NAME = "ringo-scrubber";

  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration IDLE_DELAY = Duration.ofSeconds(1);
  private static final Duration SAVE_INTERVAL = Duration.ofMinutes(1);
  private static final Duration REWRITE_BACKOFF = Duration.ofMinutes(1);
  private static final Duration REMOVAL_BACKOFF = Duration.ofSeconds(20);
  private static final Duration SEAL_TIMEOUT = Duration.ofSeconds(30);
  private static final int DISCARD_ATTEMPTS = 3;
  private static final int MAX_NAMED = 1_000;

  /** Keeps a reply within one message. */
  private static final int MAX_NAMED_BYTES = 64_000;

  private static final Duration MIN_REVIEW_INTERVAL = Duration.ofSeconds(2);

  /** The pause after a review of the unfound entries, as a multiple of its duration. */
  private static final int REVIEW_PAUSE = 10;

  private static final long MIN_RETRY_SECONDS = 2;
  private static final long MAX_RETRY_SECONDS = 3_600;
  private static final int RECHECK_BATCH_SIZE = 20;
  private static final int MAX_DAMAGED = 10_000;
  private static final Duration MEMORY_CHECK_INTERVAL = Duration.ofDays(1);

  /** About 3 MiB of hashes, for 64 million entries. */
  private static final int MAX_LEAVES = 1 << 16;

  public sealed interface Command permits ScrubNow, DiscardDamage, GetProgress, GetHashes {}

  /** A request to read all replicas of the node as soon as possible. */
  public record ScrubNow() implements Command, ControlMessage {}

  /** A request to discard the {@link IrreparableDamage} that is known in a domain. */
  public record DiscardDamage(DomainName internalName) implements Command, ControlMessage {}

  public record GetProgress(ActorRef<Progress> replyTo) implements Command, ControlMessage {}

  /**
   * The progress since the start.
   *
   * @param left number of requested replicas that are not completely read yet
   * @param unfound the first of the live values that no reachable replica can repair
   */
  public record Progress(
      int replicas, int left, long bytes, StoreHealth.Report disk, List<DamagedValue> unfound)
      implements ControlMessage {}

  /** A request for the hashes below a node of the tree over a replica's log up to a position. */
  record GetHashes(
      ReplicaId replica,
      ChunkId chunk,
      LogPosition upTo,
      int level,
      int number,
      ActorRef<Hashes> replyTo)
      implements Command, ControlMessage {}

  /** The hashes; empty if the replica was not read that far, or has another log. */
  record Hashes(List<byte[]> hashes, long covered, EpochRuns log) implements ControlMessage {}

  /** Replaces the file of a closed replica by one with the same entries. */
  public interface Rewriter {
    /**
     * Returns whether the file was replaced. Blocks.
     *
     * @param otherReplicas provides the entry at an index that cannot be read here
     * @param isLost selects, by index and blob, the entries that become placeholders
     * @param mayProceed is evaluated just before the file is replaced
     */
    boolean rewrite(
        PublishedReplica replica,
        LongFunction<Optional<Batch>> otherReplicas,
        BiPredicate<Long, BlobRef> isLost,
        BooleanSupplier mayProceed)
        throws IOException;

    /** Returns those of some committed entries that compaction would remove. Blocks. */
    BitSet deadAmong(PublishedReplica replica, BitSet indexes);

    /**
     * Whether no lock, and no scan in progress, needs the dead entries of a closed chunk. Blocks.
     */
    boolean mayRemoveDead(ChunkInfo chunk);
  }

  private record DamagedBlob(ChunkId chunk, String name) {}

  private final ActorSystem<?> system;
  private final ClusterView view;
  private final NodeRpc rpc;
  private final Catalog catalog;
  private final LocalReplicaInventory local;
  private final Rewriter rewriter;
  private final Map<ChunkId, PublishedReplica> published;
  private final ActorRef<ReplicaHost.Command> host;
  private final StoreHealth health;
  private final ScrubLog log;
  private final ReplicaScrub.Resources resources;
  private final Set<ChunkId> requested = new ConcurrentSkipListSet<>();
  private final Set<ChunkId> changed = new ConcurrentSkipListSet<>();
  private final ScrubHashes hashes = new ScrubHashes(MAX_LEAVES, requested::add);
  private final Map<ChunkId, List<Span>> damagedSpans = new HashMap<>();
  private final Set<ChunkId> tables = new HashSet<>();

  /** Replicas that are scheduled but not published: they are either loading or dropped. */
  private final Set<ChunkId> unloaded;

  /**
   * The blobs that could not be repaired, with the indexes of their entries; 0 during the first
   * scrub.
   */
  private final Map<DamagedBlob, Long> damagedBlobs = new ConcurrentHashMap<>();

  private volatile List<DamagedValue> unfound = List.of();
  private long nextReviewNanos = System.nanoTime();

  /** Since when the repair of a blob has been failing in each replica, in epoch seconds. */
  private final Map<ChunkId, Long> failingSince = new HashMap<>();

  /**
   * When these replicas are scrubbed again. Only their entries tell which blobs are still needed.
   */
  private final DueQueue<ChunkId> retries = new DueQueue<>();

  private final Set<DomainName> discarding = ConcurrentHashMap.newKeySet();

  private volatile boolean isReading;

  /** The time of the last check in epoch seconds; 0 to check as soon as possible. */
  private volatile long memoryChecked;

  /** The entries whose removal was tried recently, which costs a copy of their file. */
  private final Cache<ChunkId, BitSet> triedRemovals =
      Caffeine.newBuilder().expireAfterWrite(REMOVAL_BACKOFF).build();

  private long rewriteFailed;
  private long saved = now();
  private long lastScrubbed = now();
  private Set<ChunkId> savedAsDamaged = Set.of();

  private Scrubber(
      ActorSystem<?> system,
      ClusterView view,
      NodeRpc rpc,
      Catalog catalog,
      LocalReplicaInventory local,
      Rewriter rewriter,
      ScrubSettings settings,
      ActorRef<ReplicaHost.Command> host) {
    this.system = system;
    this.view = view;
    this.rpc = rpc;
    this.catalog = catalog;
    this.local = local;
    this.rewriter = rewriter;
    this.published = local.ofDomains();
    this.host = host;
    this.health = local.health();
    this.log = new ScrubLog(FileJournal.directory(system), settings.period());
    this.unloaded = new LinkedHashSet<>(log.replicas());
    this.resources =
        new ReplicaScrub.Resources(
            system,
            rpc,
            catalog,
            health,
            published,
            local.blobs(),
            settings.bytesPerSecond(),
            new LongAdder(),
            hashes,
            damagedSpans,
            this::checked);
  }

  public static void start(
      ActorSystem<?> system,
      ClusterView view,
      NodeRpc rpc,
      Catalog catalog,
      LocalReplicaInventory local,
      Rewriter rewriter,
      ScrubSettings settings,
      ActorRef<ReplicaHost.Command> host) {
    Scrubber scrubber = new Scrubber(system, view, rpc, catalog, local, rewriter, settings, host);
    local.subscribe(scrubber.changed::add);
    PermanentActor.start(
        system, Behaviors.<Command>receiveMessage(scrubber::handle), NAME, Jobs.DISPATCHER);
    BackgroundTask.repeat(system, NAME, POLL_INTERVAL, scrubber::scrubNext);
  }

  private Behavior<Command> handle(Command command) {
    if (command instanceof GetProgress request) {
      int left = requested.size() + discarding.size() + (isReading ? 1 : 0);
      StoreHealth.Report disk = health.report(local);
      request
          .replyTo()
          .tell(new Progress(published.size(), left, resources.bytes().sum(), disk, unfound));
    } else if (command instanceof GetHashes request) {
      handle(request);
    } else if (command instanceof DiscardDamage request) {
      discarding.add(request.internalName());
    } else {
      requested.addAll(published.keySet());
      // Replicas that are still loading are scrubbed once they are loaded.
      requested.addAll(log.replicas());
      memoryChecked = 0;
    }
    return Behaviors.same();
  }

  private void handle(GetHashes request) {
    PublishedReplica replica = published.get(request.chunk());
    if (replica == null || !replica.replica().equals(request.replica())) {
      return;
    }
    HashTree.Node node = new HashTree.Node(request.level(), request.number());
    List<byte[]> children =
        replica.log().holds(request.upTo())
            ? hashes.childrenOf(
                request.chunk(), request.replica(), replica.stored(), request.upTo().index(), node)
            : List.of();
    long covered = hashes.covered(request.chunk(), request.replica());
    request.replyTo().tell(new Hashes(children, covered, replica.log()));
  }

  /** Whether the node has a replica, which may still be loading. */
  private boolean hasReplica(ChunkId chunk) {
    String id = Replica.persistenceIdOf(chunk).id();
    return published.containsKey(chunk) || FileJournal.mayHaveEvents(system, id);
  }

  /** Handles the result of a blob check. */
  private void checked(BlobHost.Checked checked) {
    DamagedBlob value = new DamagedBlob(checked.chunk(), checked.name());
    switch (checked.state()) {
      case DAMAGED -> {
        if (damagedBlobs.size() < MAX_DAMAGED) {
          damagedBlobs.putIfAbsent(value, 0L);
        }
      }
      case REPAIRED -> {
        damagedBlobs.remove(value);
        health.repaired();
      }
      case INTACT -> damagedBlobs.remove(value);
      case UNCHECKED -> {}
    }
  }

  /** Reads the next replica, if one is due. */
  private void scrubNext() {
    for (ChunkId chunk : List.copyOf(changed)) {
      changed.remove(chunk);
      onChange(chunk);
    }
    resources.values().orElseThrow().files().takeFailedRepairs().forEach(this::retryLater);
    recheck();
    List.copyOf(discarding).forEach(this::discardDamage);
    reviewUnfound();
    rewriteDamagedFiles();
    checkMemoryBackedFiles();
    Set<ChunkId> damaged = damagedReplicas();
    if (now() - saved > SAVE_INTERVAL.toSeconds() || !savedAsDamaged.containsAll(damaged)) {
      saved = now();
      savedAsDamaged = damaged;
      forgetDropped();
      log.save(damaged);
    }
    if (requested.stream().noneMatch(published::containsKey)) {
      requested.removeIf(chunk -> !hasReplica(chunk) || health.hasLostEvents(chunk));
    }
    requested.stream()
        .filter(published::containsKey)
        .findFirst()
        .or(() -> log.due(published::containsKey, lastScrubbed, now()))
        .or(this::nextRetry)
        .map(published::get)
        .ifPresentOrElse(this::scrub, () -> LockSupport.parkNanos(IDLE_DELAY.toNanos()));
  }

  /** Waits for as long as the repair has been failing, so the backoff doubles. */
  private void retryLater(ChunkId chunk) {
    if (!hasReplica(chunk)) {
      failingSince.remove(chunk);
      return;
    }
    long failing = now() - failingSince.computeIfAbsent(chunk, any -> now());
    retries.schedule(
        chunk, now() + Math.max(MIN_RETRY_SECONDS, Math.min(failing, MAX_RETRY_SECONDS)));
  }

  /** A replica stays scheduled until a scrub finds all its blobs intact. */
  private Optional<ChunkId> nextRetry() {
    Optional<ChunkId> next = retries.poll(now(), 1).stream().findFirst();
    next.ifPresent(this::retryLater);
    return next;
  }

  private void onChange(ChunkId chunk) {
    Optional<PublishedReplica> replica = local.replicaOf(chunk);
    tables.remove(chunk);
    if (replica.isEmpty()) {
      unloaded.add(chunk);
      hashes.remove(chunk);
      damagedSpans.remove(chunk);
      health.forgetScrubs(chunk);
    } else if (replica.get().info().isTable()) {
      tables.add(chunk);
    } else {
      unloaded.remove(chunk);
      log.add(chunk, now());
    }
  }

  private void forgetDropped() {
    for (ChunkId chunk : List.copyOf(unloaded)) {
      if (!hasReplica(chunk)) {
        unloaded.remove(chunk);
        log.forget(chunk);
      }
    }
  }

  private Set<ChunkId> damagedReplicas() {
    Set<ChunkId> damaged = new HashSet<>(damagedSpans.keySet());
    damaged.addAll(failingSince.keySet());
    local.damaged().forEach(replica -> damaged.add(replica.info().id()));
    return damaged;
  }

  private void scrub(PublishedReplica replica) {
    ChunkId chunk = replica.info().id();
    isReading = true;
    lastScrubbed = now();
    requested.remove(chunk);
    ReplicaScrub scrub = new ReplicaScrub(replica, resources, failingSince.containsKey(chunk));
    switch (scrub.run()) {
      case DONE -> onScrubbed(chunk, scrub);
      case FAILED -> log.failed(chunk, now());
      case POSTPONED -> requested.add(chunk);
    }
    isReading = false;
  }

  private void onScrubbed(ChunkId chunk, ReplicaScrub scrub) {
    log.done(chunk, now());
    // Compaction may have removed the entry of a damaged blob.
    damagedBlobs.keySet().stream()
        .filter(value -> value.chunk().equals(chunk))
        .forEach(
            value ->
                damagedBlobs.computeIfPresent(
                    value, (same, index) -> scrub.indexOf(value.name()).orElse(null)));
    if (damagedBlobs.keySet().stream().noneMatch(value -> value.chunk().equals(chunk))) {
      failingSince.remove(chunk);
      retries.remove(chunk);
    }
  }

  /** Checks the files whose contents are also held in memory, and rewrites damaged ones. */
  private void checkMemoryBackedFiles() {

    if (now() - memoryChecked < MEMORY_CHECK_INTERVAL.toSeconds()) {
      return;
    }

    memoryChecked = now();
    tables.forEach(this::checkTable);
  }

  private void checkTable(ChunkId chunk) {
    String id = TableReplica.persistenceIdOf(chunk).id();
    TableFileCheck.Result files = TableFileCheck.read(system, chunk);
    files.patches().forEach(patch -> ReplicaScrub.repair(system, health, id, id, patch));
    LockSupport.parkNanos(files.bytes() * IDLE_DELAY.toNanos() / resources.bytesPerSecond());
    if (!files.isIntact() && local.replicaOf(chunk).isPresent()) {
      LOG.warn("rewriting {} from memory: a file is damaged or unreadable", id);
      host.tell(new ReplicaHost.ForReplica(chunk, Replica.RewriteSnapshot.INSTANCE));
    }
  }

  private static long now() {
    return Instant.now().getEpochSecond();
  }

  /** Checks earlier damage again, and counts the damage that persists and belongs to no entry. */
  private void recheck() {
    damagedBlobs.keySet().removeIf(value -> !hasReplica(value.chunk()) || isErased(value));
    long broken =
        damagedBlobs.entrySet().stream()
            .filter(it -> !isDead(it.getKey().chunk(), it.getValue()))
            .count();
    for (Map.Entry<ChunkId, List<Span>> replica : damagedSpans.entrySet()) {
      List<Span> damaged = replica.getValue();
      damaged
          .subList(0, Math.min(RECHECK_BATCH_SIZE, damaged.size()))
          .removeIf(span -> !isDamaged(replica.getKey(), span));
      PublishedReplica now = published.get(replica.getKey());
      broken +=
          damaged.stream().filter(span -> now != null && !now.stored().explains(span)).count();
    }
    damagedSpans.values().removeIf(List::isEmpty);
    health.unattributedDamage(broken);
  }

  /**
   * Replaces the files that have unreadable sectors, or are still damaged after all their entries
   * were repaired.
   */
  private void rewriteDamagedFiles() {
    if (now() - rewriteFailed < REWRITE_BACKOFF.toSeconds()) {
      return;
    }
    Set<ChunkId> chunks = new HashSet<>(damagedSpans.keySet());
    chunks.addAll(health.unreadable());
    for (ChunkId chunk : chunks) {
      PublishedReplica replica = published.get(chunk);
      try {
        if (replica != null && needsRewrite(replica)) {
          rewrite(replica);
        }
      } catch (IOException | RuntimeException e) {
        rewriteFailed = now();
        LOG.warn("Could not rewrite the damaged file of {}: {}", chunk, e.toString());
      }
    }
  }

  private boolean needsRewrite(PublishedReplica replica) throws IOException {
    ChunkId chunk = replica.info().id();
    // A rewrite that fails replays the file, which is unreadable if it has lost an event and its
    // heads.
    boolean isLastCopy =
        catalog.states().find(chunk).stream()
            .flatMap(state -> state.inSync().stream())
            .filter(it -> view.membership().reaches(it.storeId()))
            .allMatch(replica.replica()::equals);
    if (health.unreadable().contains(chunk)) {
      return !isLastCopy;
    } else if (replica.stored().isDamaged() || !damagedSpans.containsKey(chunk)) {
      return false;
    }
    FileCheck.Part part =
        FileCheck.recheck(
            system, Replica.persistenceIdOf(chunk).id(), damagedSpans.get(chunk).get(0));
    return !part.damaged().isEmpty()
        && part.patches().isEmpty()
        && (!isLastCopy || FileJournal.completeHeads(system, chunk.directoryName()));
  }

  private void rewrite(PublishedReplica replica) throws IOException {
    if (replica.isClosed()) {
      rewrite(replica, index -> fetch(replica, index), (index, blob) -> false, () -> true);
    } else {
      local.requestSeal(replica.info().id());
    }
  }

  private void rewrite(
      PublishedReplica replica,
      LongFunction<Optional<Batch>> otherReplicas,
      BiPredicate<Long, BlobRef> isLost,
      BooleanSupplier mayProceed)
      throws IOException {
    ChunkId chunk = replica.info().id();
    if (!rewriter.rewrite(replica, otherReplicas, isLost, mayProceed)) {
      throw new IOException("the new file was not installed");
    }
    health.markIntact(chunk);
    damagedSpans.remove(chunk);
    health.repaired();
    LOG.info("Rewrote the damaged file of {}", chunk);
  }

  /** Names the unfound values that are live, and removes those that are erased or dead. */
  private void reviewUnfound() {
    long start = System.nanoTime();
    if (start - nextReviewNanos < 0) {
      return;
    }
    Map<ChunkId, BitSet> byChunk = new TreeMap<>();
    local.damaged().forEach(it -> byChunk.put(it.info().id(), it.stored().damage().unfound()));
    damagedBlobs.forEach(
        (blob, index) ->
            byChunk
                .computeIfAbsent(blob.chunk(), any -> new BitSet())
                .set(index.intValue(), index > 0));
    List<DamagedValue> live = new ArrayList<>();
    List<Runnable> removals = new ArrayList<>();
    byChunk.forEach(
        (chunk, indexes) ->
            local
                .replicaOf(chunk)
                .ifPresent(
                    replica -> {
                      UnfoundEntries entries =
                          UnfoundEntries.judge(
                              replica,
                              indexes,
                              local.erased(),
                              index -> isRemovedElsewhere(replica, index),
                              rewriter);
                      replica.stored().damage().markDead(entries.dead());
                      live.addAll(entries.live(MAX_NAMED - live.size()));
                      if (!entries.erased().isEmpty() || !entries.dead().isEmpty()) {
                        removals.add(() -> removeSuperseded(entries));
                      }
                    }));
    AtomicInteger bytes = new AtomicInteger();
    unfound =
        live.stream()
            .takeWhile(
                it ->
                    bytes.addAndGet(it.key().length + it.domain().bytes().length) < MAX_NAMED_BYTES)
            .toList();
    long pause =
        Math.max(MIN_REVIEW_INTERVAL.toNanos(), REVIEW_PAUSE * (System.nanoTime() - start));
    removals.forEach(Runnable::run);
    nextReviewNanos = System.nanoTime() + pause;
  }

  /**
   * Whether another replica of a coded chunk has an entry's placeholder. That replica's compaction
   * has deleted a fragment, so the others cannot keep the entry.
   */
  private boolean isRemovedElsewhere(PublishedReplica replica, int index) {
    ChunkId chunk = replica.info().id();
    if (catalog.states().find(chunk).flatMap(ChunkState::coding).isEmpty()
        || replica.stored().damage().has(index)) {
      return false;
    }
    try {
      byte[] own = replica.stored().entryAt(index).toByteArray();
      return replica.reachablePeers(catalog.states(), view.membership()).stream()
          .flatMap(it -> ReplicaComparison.fetch(rpc, it, chunk, index, index).stream())
          .flatMap(List::stream)
          .anyMatch(it -> Placeholder.replaces(it.bytes(), own));
    } catch (DamagedEntryException e) {
      return false;
    }
  }

  private void removeSuperseded(UnfoundEntries entries) {
    PublishedReplica replica = entries.replica();
    ChunkId chunk = replica.info().id();
    if (!replica.isClosed()) {
      local.requestSeal(chunk);
      return;
    }
    IrreparableDamage damage = new IrreparableDamage(view, rpc, replica);
    try {
      BitSet removed = (BitSet) entries.erased().clone();
      if (!entries.dead().isEmpty() && rewriter.mayRemoveDead(replica.info())) {
        removed.or(entries.dead());
      }
      // The entry of a blob is intact. That of a hole has its hash only in an intact replica.
      if (!removed.equals(triedRemovals.getIfPresent(chunk))
          && removed.stream()
              .anyMatch(it -> !replica.stored().damage().has(it) || damage.isIrreparable(it))) {
        triedRemovals.put(chunk, removed);
        rewrite(
            replica,
            index ->
                removed.get((int) index)
                    ? fetch(replica, index).or(() -> damage.replacementOf(index))
                    : Optional.empty(),
            (index, blob) -> removed.get(index.intValue()),
            // A hold or a lock may have been set meanwhile.
            () ->
                !removed.intersects(entries.dead())
                    || (rewriter.mayRemoveDead(replica.info())
                        && rewriter.deadAmong(replica, entries.dead()).equals(entries.dead())));
        requested.add(chunk);
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("The superseded holes of {} stay for now: {}", chunk, e.toString());
    }
  }

  private void discardDamage(DomainName domain) {
    Set<ChunkId> left = damagedReplicas();
    left.removeIf(
        chunk -> local.replicaOf(chunk).filter(it -> it.info().domain().equals(domain)).isEmpty());
    // Another node does not answer while it replaces its own file.
    for (int attempt = 0; attempt < DISCARD_ATTEMPTS; attempt++) {
      for (ChunkId chunk : List.copyOf(left)) {
        try {
          discardDamage(awaitClosed(chunk));
          left.remove(chunk);
        } catch (IOException | RuntimeException e) {
          LOG.warn("Could not discard the damage of {}: {}", chunk, e.toString());
        }
      }
    }
    discarding.remove(domain);
  }

  private void discardDamage(PublishedReplica replica) throws IOException {
    ChunkId chunk = replica.info().id();
    // With a damaged index, intact entries would seem lost.
    replica.stored().checkIndex();
    IrreparableDamage damage = new IrreparableDamage(view, rpc, replica);
    // The old file stays for salvage, which can read some entries next to a damaged header.
    Path root = FileJournal.directory(system);
    Path data = root.resolve(chunk.directoryName()).resolve(EventReader.DATA_FILE);
    Path kept =
        root.resolve(FileJournal.QUARANTINE_PREFIX + chunk + "." + System.currentTimeMillis())
            .resolve(EventReader.DATA_FILE);
    synchronized (local.rewriteLock()) {
      Disk.ensureDirectory(kept.getParent());
      Files.createLink(kept, data);
      try {
        InfoFile.write(kept.getParent(), Map.of("persistenceId", chunk.directoryName()));
        rewrite(
            replica,
            index -> fetch(replica, index).or(() -> damage.replacementOf(index)),
            (index, blob) ->
                damagedBlobs.containsKey(new DamagedBlob(chunk, blob.name()))
                    && damage.isLost(index, blob),
            () -> true);
        health.quarantined();
      } finally {
        if (Files.isSameFile(kept, data)) {
          Files.delete(kept);
          Files.deleteIfExists(kept.resolveSibling(InfoFile.NAME));
          Files.delete(kept.getParent());
        }
      }
    }
    requested.add(chunk);
  }

  private PublishedReplica awaitClosed(ChunkId chunk) throws IOException {
    for (long start = System.nanoTime(); System.nanoTime() - start < SEAL_TIMEOUT.toNanos(); ) {
      Optional<PublishedReplica> closed = local.replicaOf(chunk).filter(PublishedReplica::isClosed);
      if (closed.isPresent()) {
        return closed.get();
      }
      local.requestSeal(chunk);
      LockSupport.parkNanos(IDLE_DELAY.toNanos());
    }
    throw new IOException("it was not sealed in time");
  }

  /** Returns an entry from another replica, or its placeholder if it is erased. */
  private Optional<Batch> fetch(PublishedReplica replica, long index) {
    ChunkId chunk = replica.info().id();
    return catalog.states().replicasOf(chunk).stream()
        .filter(it -> !it.equals(replica.replica()) && view.membership().reaches(it.storeId()))
        .flatMap(it -> ReplicaComparison.fetch(rpc, it, chunk, index, index).stream())
        .flatMap(batches -> local.erased().without(replica.info(), batches).stream())
        .filter(it -> it.first() == index && it.epoch().equals(replica.log().epochAt(index)))
        .findFirst();
  }

  private boolean isDead(ChunkId chunk, long index) {
    return local.replicaOf(chunk).filter(it -> it.stored().damage().isDead(index)).isPresent();
  }

  private boolean isErased(DamagedBlob value) {
    return resources.values().orElseThrow().files().isErased(value.chunk(), value.name());
  }

  private boolean isDamaged(ChunkId chunk, Span span) {
    try {
      String id = Replica.persistenceIdOf(chunk).id();
      return !FileCheck.recheck(system, id, span).damaged().isEmpty();
    } catch (IOException e) {
      return true;
    }
  }
}
