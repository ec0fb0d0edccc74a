package dev.ringo.node.backup.run;

import dev.ringo.format.backup.ErasureLedger;
import dev.ringo.node.backup.archive.Archive;
import dev.ringo.node.backup.archive.Backup;
import dev.ringo.node.backup.archive.Backup.Part;
import dev.ringo.node.backup.archive.ErasureMark;
import dev.ringo.node.backup.archive.Generation;
import dev.ringo.node.backup.archive.KnownBackups;
import dev.ringo.node.backup.archive.LedgerFiles;
import dev.ringo.node.backup.archive.Location;
import dev.ringo.node.backup.archive.ObjectCheck;
import dev.ringo.node.backup.archive.PartOptions;
import dev.ringo.node.backup.archive.SavedPolicy;
import dev.ringo.node.backup.registry.BackupRegistry;
import dev.ringo.node.backup.registry.Claims;
import dev.ringo.node.backup.registry.ClusterErasures;
import dev.ringo.node.backup.registry.KnownTarget;
import dev.ringo.node.backup.registry.Listing;
import dev.ringo.node.backup.registry.NodeLosses;
import dev.ringo.node.backup.registry.PendingTargets;
import dev.ringo.node.backup.registry.UnfinishedRestores;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.RetryPolicy;
import dev.ringo.node.remote.backup.Membership;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One backup of a cluster to an archive, which it locks. It saves what it can read, and collects
 * the reasons for the rest. Only the failure of the target or of all gateways aborts it.
 */
public final class BackupRun {

  /** How long the first unavailable built-in table is retried. The others are not. */
  private static final Duration BUILT_IN_LIMIT = Duration.ofSeconds(30);

  private static final Set<String> DENIED = Set.of("unauthorized", "forbidden");

  /** The options of {@code ringo backup}. */
  public record Settings(
      boolean isFull,
      boolean verifies,
      boolean compresses,
      boolean takesOver,
      boolean allowsUnrecorded,
      boolean isNewTarget,
      ReadRateLimit rateLimit,
      Optional<Integer> keep) {}

  /**
   * A backup that was written.
   *
   * @param read the number of entries that were read
   * @param problems empty if the backup is complete and recorded
   */
  public record Result(String time, Backup backup, long read, List<String> problems) {}

  private final Cluster gateway;
  private final Archive archive;
  private final Location location;
  private final Settings settings;
  private final Consumer<String> notices;

  /** By identity. */
  private final Map<String, Part> parts = new LinkedHashMap<>();

  /** Why entries are missing, by path. */
  private final Map<String, String> incomplete = new TreeMap<>();

  /** See {@link Archiver#partlyRead}. */
  private final Map<String, Set<Integer>> partlyRead = new HashMap<>();

  private final Set<String> problems = new LinkedHashSet<>();
  private boolean isRestoring;

  /** The cluster with the retry policy for its built-in tables. */
  private Cluster builtIn;

  public BackupRun(
      Cluster gateway,
      Archive archive,
      Location location,
      Settings settings,
      Consumer<String> notices) {
    this.gateway = gateway.with(RetryPolicy.DEFAULT);
    this.builtIn = gateway.with(new RetryPolicy(BUILT_IN_LIMIT, RetryPolicy.DEFAULT.busyLimit()));
    this.archive = archive;
    this.location = location;
    this.settings = settings;
    this.notices = notices;
  }

  public Result run() throws IOException {
    if (archive.ids().isEmpty()) {
      // The lock would already create files in an empty mount point.
      requireNotVanished(withRegistry(() -> BackupRegistry.read(builtIn)));
    }
    archive.lock();
    Optional<ClusterErasures> erasedBefore = readErasures();
    ErasureMark start =
        erasedBefore
            .map(ClusterErasures::completed)
            .orElseGet(() -> ErasureMark.unknown(Instant.now().truncatedTo(ChronoUnit.SECONDS)));
    // Checked before listing, as a node may come back while the backup runs.
    NodeLosses lossesBefore = NodeLosses.of(gateway);
    Listing listing = Listing.of(gateway);
    // Read after listing, as a restore is recorded before it creates its domain.
    Optional<BackupRegistry> registry = withRegistry(() -> BackupRegistry.read(builtIn));
    requireNotVanished(registry);
    if (registry.isPresent() && registry.get().lacksRecordedBackups(archive, location)) {
      notices.accept(
          location.name()
              + " has none of the backups that the cluster has recorded there: they were deleted,"
              + " or never finished. This backup is a full one");
    }
    registry.ifPresent(this::noteUnfinishedRestores);
    String targetId = archive.id();
    String cluster = clusterId(registry, listing);
    Claims claims = Claims.read(archive, cluster, listing.creations(), gateway);
    Claims.Ownership ownership = claims.ownership(registry);
    boolean isOwner = admit(ownership);
    Predicate<Backup> isOwn =
        backup -> backup.generation().cluster().equals(cluster) || listing.sharesDomainWith(backup);
    Optional<Archive.Named> named = archive.last(isOwn);
    Generation fresh = new Generation(cluster, start);
    Backup base = named.map(Archive.Named::backup).orElse(new Backup(fresh, List.of()));
    if (named.isPresent() && ownership == Claims.Ownership.OWN) {
      pruneOverdue(named.get(), listing, isOwn, lossesBefore);
    }
    ReusablePieces reusable =
        named.isPresent() && ownership == Claims.Ownership.FOREIGN
            ? reusableAfterTakeover(base, isOwn, fresh)
            : reusable(named, isOwn, fresh);
    String time = archive.timeAfterLast(start.time());
    KnownBackups planned = new KnownBackups(reusable.generation(), time, time, 1);
    boolean isAnnounced = registry.isPresent() && announce(registry.get(), planned);
    if (!isAnnounced) {
      markPending(claims);
    } else if (isOwner && ownership != Claims.Ownership.FOREIGN) {
      renew(claims, registry.get());
    }

    PendingErasures pending =
        PendingErasures.of(erasedBefore.orElse(ClusterErasures.NONE), reusable.generation());
    long read = readAll(listing, base, reusable, pending);
    NodeLosses losses = lossesBefore.until(NodeLosses.of(gateway));
    Set<String> lost = accountForUnlisted(base, listing, reusable, losses);
    boolean hasOmitted = omitErased(pending, reusable.generation());
    Generation generation = hasOmitted ? fresh : reusable.generation();
    omitDead(base, reusable);

    Optional<ClusterErasures> erasures = readErasures().filter(any -> isOwner);
    ErasureLedger ledger =
        erasures
            .map(all -> all.toLedger(gateway, registry))
            .orElseGet(ErasureLedger::new)
            .scopedTo(cluster, archive.lastTime());
    ledger.addErasures(base.erased());
    boolean isSynced = sync(ledger) && erasures.isPresent();
    ObjectCheck objects = dropVanishedObjects();
    Backup backup =
        new Backup(
            generation,
            new Backup.History(archive.nextRun(generation, time), losses.recoveries(), lost),
            ledger.seconds(),
            List.copyOf(incomplete.keySet()),
            List.copyOf(parts.values()));
    if (isSynced) {
      claims.markSynced(erasures.get());
    }
    if (!archive.hasId(targetId)) {
      throw CommandFailure.failed(location.name() + " vanished during the backup");
    }
    archive.add(time, backup);
    if (isAnnounced && ownership == Claims.Ownership.FOREIGN) {
      // Any earlier, and the run after an interruption would extend the other cluster's backup.
      renew(claims, registry.get());
    }

    if (isOwner) {
      prune(new Pruner(archive, listing, objects, backup, partlyRead), isOwn, losses);
    }
    removeUnusedObjects(reusable, backup);
    if (backup.pieces().map(Archive::nameOf).anyMatch(archive.damaged()::contains)) {
      problems.add("the backup has damaged objects; 'ringo backup --verify' makes an intact one");
    }
    if (!incomplete.isEmpty()) {
      problems.add("the backup is missing entries of " + String.join("; ", incomplete.values()));
    }
    recordResult(fresh, listing, erasures.filter(all -> isSynced));
    return new Result(time, backup, read, List.copyOf(problems));
  }

  private void requireNotVanished(Optional<BackupRegistry> registry) throws IOException {
    if (registry.isPresent() && !settings.isNewTarget()) {
      registry.get().requireNotVanished(archive, location);
    }
  }

  /** A domain that is being restored lacks entries, even if all of its present ones can be read. */
  private void noteUnfinishedRestores(BackupRegistry registry) {
    for (UnfinishedRestores.Restore restore : registry.restores().all()) {
      isRestoring = true;
      incomplete.put(
          restore.destination(),
          restore.destination()
              + ": its restore is unfinished. Continue it, or see 'ringo abandon-restore'");
    }
  }

  /** Refuses a clone, and returns whether the run may remove backups and record erasures. */
  private boolean admit(Claims.Ownership ownership) {
    if (ownership == Claims.Ownership.OWN || settings.takesOver()) {
      return true;
    } else if (ownership == Claims.Ownership.FOREIGN) {
      throw Claims.refusal();
    }
    notices.accept(
        "keeping all backups and recording no erasures, as the record of who wrote them is"
            + " unavailable. "
            + Claims.ADVICE);
    return false;
  }

  /** Returns the id under which the cluster writes to this target. A new id prunes nothing. */
  private String clusterId(Optional<BackupRegistry> registry, Listing listing) throws IOException {
    String target = archive.id();
    Optional<String> recorded = registry.flatMap(known -> known.clusterAt(target));
    if (recorded.isPresent()) {
      return recorded.get();
    }
    return archive
        .last(listing::sharesDomainWith)
        .map(last -> last.backup().generation().cluster())
        .orElseGet(() -> UUID.randomUUID().toString());
  }

  /** Starts a new generation, or resumes the one that an interrupted backup has started. */
  private ReusablePieces reusableAfterTakeover(
      Backup base, Predicate<Backup> isOwn, Generation fresh) throws IOException {
    notices.accept("after a takeover, entries may differ: making a full backup");
    Predicate<Backup> isNewer = it -> it.generation().begin().isAfter(base.generation().begin());
    return reusable(Optional.empty(), isOwn.and(isNewer), fresh);
  }

  private ReusablePieces reusable(
      Optional<Archive.Named> base, Predicate<Backup> isOwn, Generation fresh) throws IOException {
    if (settings.isFull()) {
      return ReusablePieces.none(fresh);
    }
    ObjectCheck check = new ObjectCheck(archive, settings.verifies());
    ReusablePieces found = ReusablePieces.in(archive, base, isOwn, fresh, check);
    if (archive.hasUnencrypted(found.generation().begin())) {
      notices.accept(
          "the earlier backups are not encrypted: making a full backup; --keep removes them");
      return ReusablePieces.none(fresh);
    } else if (check.rejected() > 0) {
      notices.accept(
          check.rejected() + " objects are missing or damaged: reading their entries again");
    }
    return found;
  }

  /** Records the backup before it starts, as an interrupted one may hold erased keys, too. */
  private boolean announce(BackupRegistry registry, KnownBackups planned) throws IOException {
    KnownTarget target =
        registry
            .recordOf(archive, location)
            .writtenBy(planned.generation().cluster())
            .plus(List.of(planned))
            .plus(archive.known());
    return withRegistry(
            () -> {
              registry.put(target);
              return target;
            })
        .isPresent();
  }

  private void renew(Claims claims, BackupRegistry registry) throws IOException {
    Optional<String> token = withRegistry(() -> registry.newToken(archive.id(), claims.tokens()));
    if (token.isPresent()) {
      claims.renew(token.get());
    }
  }

  /** Makes the cluster report its backups as unknown. A target with a claim was recorded before. */
  private void markPending(Claims claims) {
    try {
      new PendingTargets(gateway).add(location);
    } catch (CommandFailure e) {
      if (claims.isEmpty() && !settings.allowsUnrecorded()) {
        throw e.withSubject("the cluster cannot record this new target, so erasures would miss it")
            .withHint(" (use an existing target, or add --allow-unrecorded)");
      }
    }
  }

  private void unmarkPending() {
    try {
      new PendingTargets(gateway).remove(PendingTargets.markerOf(location));
    } catch (CommandFailure e) {
      notices.accept("'ringo erasures' says unknown until the next backup: " + e.getMessage());
    }
  }

  private void recordResult(Generation fresh, Listing listing, Optional<ClusterErasures> synced)
      throws IOException {
    withRegistry(
        () -> {
          BackupRegistry registry = BackupRegistry.read(builtIn);
          KnownTarget target =
              registry.recordOf(archive, location).writtenBy(fresh.cluster()).asIn(archive);
          registry.put(synced.map(all -> target.with(ErasureMark.of(all.lines()))).orElse(target));
          if (listing.markers().contains(PendingTargets.markerOf(location))) {
            unmarkPending();
          }
          if (problems.isEmpty()) {
            registry.putLastGood(fresh.begin());
          }
          return target;
        });
  }

  /** Reads the tokens, domains and tables, and returns the number of their new entries. */
  private long readAll(
      Listing listing, Backup base, ReusablePieces reusable, PendingErasures pending)
      throws IOException {
    if (!listing.isConfirmed()) {
      problems.add("a node did not confirm the list of domains, so new ones may be missing");
    }
    Archiver ofTokens = archiver(reusable, builtIn);
    read(ofTokens, ofTokens.known(PartOptions.TOKENS), listing);
    Archiver archiver = archiver(reusable, gateway);
    archiver.findIdleDomains();
    Map<String, SavedPolicy> policies = new HashMap<>();
    base.parts().forEach(it -> policies.put(it.identity(), it.policy()));
    for (PartOptions listed : listing.datasets()) {
      PartOptions options =
          listed.table() ? listed : listed.withRules(retentionOf(listed, archiver, policies));
      Part part = archiver.known(options);
      if (pending.hasVersionOf(part)) {
        // Erasing an overwrite brings back the version before it, which repacking may have omitted.
        part.pieces().removeIf(piece -> piece.repacked().isPresent());
      }
      read(archiver, part, listing);
    }
    partlyRead.putAll(archiver.partlyRead());
    return ofTokens.entries() + archiver.entries();
  }

  /** Returns whether there were pending erasures, and no piece has their entries any longer. */
  private boolean omitErased(PendingErasures pending, Generation generation) {
    boolean areOmitted = !pending.isEmpty();
    for (Part part : parts.values()) {
      if (pending.concern(part)) {
        Repacker repacker = new Repacker(archive, settings.compresses(), generation, part);
        areOmitted &=
            repack("erased values of " + part.path(), () -> repacker.omitErased(pending.in(part)));
      }
    }
    return areOmitted;
  }

  /** Repacks each bucket, unless the last backup did so and it has not changed since. */
  private void omitDead(Backup base, ReusablePieces reusable) {
    Map<String, SavedPolicy> packedUnder = new HashMap<>();
    base.parts().stream()
        .filter(part -> part.options().packed())
        .forEach(part -> packedUnder.put(part.identity(), part.policy()));
    for (Part part : List.copyOf(parts.values())) {
      // An unread entry could be the lock that keeps a version alive.
      if (!part.isBucket() || incomplete.containsKey(part.path())) {
        continue;
      }
      boolean isUnchanged =
          part.pieces().equals(reusable.piecesOf(part.options()))
              && part.pieces().stream().allMatch(piece -> piece.heads().isPresent())
              && part.policy().equals(packedUnder.get(part.identity()));
      Repacker repacker = new Repacker(archive, settings.compresses(), reusable.generation(), part);
      if (isUnchanged || repack("deleted objects of " + part.path(), repacker::run)) {
        parts.put(part.identity(), new Part(part.options().asPacked(), part.pieces()));
      }
    }
  }

  @FunctionalInterface
  private interface Repacking {
    void run() throws IOException;
  }

  /** Returns whether the repacking succeeded. If not, the next backup tries again. */
  private boolean repack(String omitted, Repacking repacking) {
    try {
      repacking.run();
      return true;
    } catch (IOException | CommandFailure e) {
      String reason = e instanceof IOException io ? CommandFailure.reason(io) : e.getMessage();
      problems.add("cannot omit the %s without --full: %s".formatted(omitted, reason));
      return false;
    }
  }

  private Archiver archiver(ReusablePieces reusable, Cluster source) {
    return new Archiver(source, archive, settings.compresses(), settings.rateLimit(), reusable);
  }

  /** Returns a domain's retention policy, or that of the last backup if it cannot be read. */
  private SavedPolicy retentionOf(
      PartOptions domain, Archiver archiver, Map<String, SavedPolicy> earlier) {
    try {
      return archiver.retentionOf(domain);
    } catch (CommandFailure e) {
      if (!e.isNotFound()) {
        problems.add(tolerated(e, "cannot read the retention policy of " + domain.path()));
      }
      return earlier.getOrDefault(domain.identity(), SavedPolicy.NONE);
    }
  }

  private void read(Archiver archiver, Part part, Listing listing) throws IOException {
    Part saved = part;
    try {
      saved = archiver.complete(part, listing.expiryOf(part));
    } catch (CommandFailure e) {
      if (e.isNotFound()
          && (part.path().equals(PartOptions.TOKENS_PATH) || listing.wasDeleted(part))) {
        // Tokens are off, or it was deleted during the backup.
        return;
      }
      incomplete.put(part.path(), tolerated(e, part.path()));
    }
    parts.put(part.identity(), saved);
  }

  /**
   * Handles the parts of the last backup that are gone without a deletion. While nodes are missing,
   * they are carried over. Returns the identities of those that are lost.
   */
  private Set<String> accountForUnlisted(
      Backup base, Listing listing, ReusablePieces reusable, NodeLosses losses) {
    Set<String> paths = parts.values().stream().map(Part::path).collect(Collectors.toSet());
    Set<String> lost = new HashSet<>(base.history().lost());
    for (Part part : base.parts()) {
      if (parts.containsKey(part.identity())
          || part.path().equals(PartOptions.TOKENS_PATH)
          || listing.wasDeleted(part)) {
        continue;
      }
      if (paths.contains(part.path()) || (losses.hasAllNodes() && listing.isConfirmed())) {
        lost.add(part.identity());
        notices.accept(part.path() + " was lost, not deleted: only earlier backups have its data");
      } else {
        parts.put(
            part.identity(),
            new Part(part.options(), new ArrayList<>(reusable.piecesOf(part.options()))));
        incomplete.put(part.path(), part.path() + ": it is not listed, and nodes may be missing");
      }
    }
    lost.removeAll(parts.keySet());
    return lost;
  }

  /** Merges a ledger and that of the target into each other. Returns whether that succeeded. */
  private boolean sync(ErasureLedger ledger) throws IOException {
    archive.last().ifPresent(last -> ledger.addErasures(last.erased()));
    try {
      ledger.addAll(new LedgerFiles(archive).add(ledger));
      return true;
    } catch (IOException e) {
      problems.add("cannot record the erasures in the target: " + CommandFailure.reason(e));
      return false;
    }
  }

  /** Lists the objects again, because a backup can take hours. */
  private ObjectCheck dropVanishedObjects() throws IOException {
    ObjectCheck objects = new ObjectCheck(archive, false);
    for (Part part : parts.values()) {
      if (part.pieces().removeIf(piece -> !objects.hasItsSize(piece))) {
        incomplete.put(part.path(), part.path() + ": objects vanished from the target meanwhile");
        partlyRead.remove(part.identity());
      }
    }
    return objects;
  }

  /**
   * Removes the backups that were already due after the last one, before anything is written. A
   * full target would otherwise never get to the end of a backup, where it is freed.
   */
  private void pruneOverdue(
      Archive.Named last, Listing listing, Predicate<Backup> isOwn, NodeLosses losses)
      throws IOException {
    List<String> all = archive.backups();
    int count = all.size();
    // Whoever verifies may suspect the last backup, and then needs the earlier ones.
    if (settings.keep().filter(keep -> keep < count).isEmpty()
        || !last.name().equals(all.get(count - 1))
        || settings.verifies()
        || whyKeepAll(losses).isPresent()) {
      return;
    }
    ObjectCheck objects = new ObjectCheck(archive, false);
    Instant written = archive.store().attributes(Archive.BACKUPS).get(last.name()).modified();
    if (objects.usable(last.backup().parts(), written).equals(last.backup().parts())) {
      new Pruner(archive, listing, objects, last.backup(), Map.of())
          .prune(settings.keep().get(), isOwn);
      if (archive.backups().size() < count) {
        archive.removeLoose();
      }
    }
  }

  private void prune(Pruner pruner, Predicate<Backup> isOwn, NodeLosses losses) throws IOException {
    if (settings.keep().isEmpty()) {
      return;
    }
    Optional<String> reason = whyKeepAll(losses);
    if (reason.isPresent()) {
      notices.accept("keeping all backups: " + reason.get());
      return;
    }
    for (String retained : pruner.prune(settings.keep().get(), isOwn)) {
      notices.accept("keeping " + retained + "; see 'ringo backups --remove'");
    }
  }

  /** Returns why no backup may be removed now. A restore may have begun since the start. */
  private Optional<String> whyKeepAll(NodeLosses losses) throws IOException {
    if (!losses.removalPaused().isEmpty()) {
      return Optional.of(losses.removalPaused());
    }
    Optional<Boolean> hasRestore =
        withRegistry(() -> isRestoring || !UnfinishedRestores.read(builtIn).all().isEmpty());
    return hasRestore.orElse(true)
        ? Optional.of(
            hasRestore.isPresent() ? "a restore is unfinished" : "a restore may be unfinished")
        : Optional.empty();
  }

  private void removeUnusedObjects(ReusablePieces reusable, Backup backup) throws IOException {
    if (settings.keep().isPresent()
        || reusable.last().isEmpty()
        || !reusable.checkpointed().isEmpty()) {
      archive.removeLoose();
    } else {
      archive.removeCheckpoints(backup);
    }
  }

  private Optional<ClusterErasures> readErasures() throws IOException {
    return withBuiltIn(
        "cannot read the erasures, so the target may lack recent erasures",
        () -> ClusterErasures.read(builtIn));
  }

  private <T> Optional<T> withRegistry(RetryPolicy.Attempt<T, IOException> attempt)
      throws IOException {
    return withBuiltIn(
        "cannot record the backup in ringo.backups, so 'ringo erasures' cannot list it", attempt);
  }

  private <T> Optional<T> withBuiltIn(String subject, RetryPolicy.Attempt<T, IOException> attempt)
      throws IOException {
    try {
      return Optional.of(attempt.get());
    } catch (CommandFailure e) {
      builtIn = gateway.with(RetryPolicy.NONE);
      problems.add(tolerated(e, subject));
      return Optional.empty();
    }
  }

  /** Describes a failure that affects only its subject, and throws any other. */
  private String tolerated(CommandFailure failure, String subject) {
    if (DENIED.contains(failure.code())) {
      // Without all permissions, the list of domains may have gaps.
      throw failure.withSubject(subject);
    }
    new Membership(builtIn).requireGateway();
    return failure.withSubject(subject).getMessage();
  }
}
