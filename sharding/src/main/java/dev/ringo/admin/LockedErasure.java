package dev.ringo.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Source;
import dev.ringo.format.EntryId;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.clock.ClusterClock;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.ReadException;
import dev.ringo.objects.ObjectException;
import dev.ringo.objects.ObjectLock;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.Upload;
import dev.ringo.objects.search.EntryFilter;
import dev.ringo.objects.search.EntrySummary;
import dev.ringo.objects.search.KeyHistory;
import dev.ringo.request.Deadlines;
import dev.ringo.request.admin.DomainChanges;
import dev.ringo.request.admin.Fences;
import dev.ringo.request.object.Content;
import dev.ringo.request.object.LockTime;
import dev.ringo.request.object.ObjectLog;
import dev.ringo.request.object.VersionRemovals;
import dev.ringo.retention.WriteFence;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Prepares an erasure in a bucket, which may get locks at any time. An erasure has no place in the
 * log, so the versions are first removed by {@link VersionRemovals}, which a concurrent lock either
 * prevents or fails on. Stages fail with a {@link ReadException}.
 */
final class LockedErasure {
  /** How far ahead of the clock the fence may move the ids of all new entries, in seconds. */
  private static final long MAX_SECONDS_AHEAD = 60;

  private static final Failure IN_USE =
      new Failure(
          Failure.Reason.BUSY,
          "the key was written during its erasure, or has timestamps in the future: try again later");

  private static final Failure TOO_MANY_VERSIONS =
      new Failure(
          Failure.Reason.TIMEOUT,
          "timed out removing the versions of the key: repeat the erasure, or raise its timeout");

  private final ActorSystem<?> system;
  private final ClusterClock clock;
  private final Catalog catalog;
  private final DomainChanges policies;
  private final Fences fences;
  private final ObjectLog objects;
  private final DomainName domain;
  private final byte[] key;
  private final long deadline;

  LockedErasure(
      ActorSystem<?> system,
      ClusterClock clock,
      Catalog catalog,
      DomainChanges policies,
      Fences fences,
      ObjectLog objects,
      DomainName internalName,
      byte[] key,
      long deadlineNanos) {
    this.system = system;
    this.clock = clock;
    this.catalog = catalog;
    this.policies = policies;
    this.fences = fences;
    this.objects = objects;
    this.domain = internalName;
    this.key = key;
    this.deadline = deadlineNanos;
  }

  /** What the entries of the key amount to. */
  private static final class KeyState {
    final Set<EntryId> openUploads = new HashSet<>();
    long newestSecond;

    void add(EntrySummary entry) {
      newestSecond = Math.max(newestSecond, new EntryId(entry.id()).seconds());
      if (entry.role() == EntrySummary.Role.PART || entry.role() == EntrySummary.Role.UPLOAD) {
        openUploads.add(new EntryId(entry.upload()));
      } else {
        openUploads.remove(new EntryId(entry.upload()));
      }
    }
  }

  /** Removes the version that an entry created, unless it is locked. */
  CompletionStage<Void> removeVersion(EntryId entry) {
    return time()
        .thenCompose(now -> remove(entry, now))
        .exceptionallyCompose(LockedErasure::translate);
  }

  /**
   * Removes all versions, unless one is locked. Returns an epoch second that covers the ids of all
   * entries of the key, and of none that it gets later.
   */
  CompletionStage<Long> removeKey() {
    return time()
        .thenCompose(this::removeAll)
        .thenCompose(removed -> read())
        .thenCompose(state -> abortAll(state.openUploads))
        .thenCompose(aborted -> read())
        .thenCompose(state -> fence(state.newestSecond))
        .thenCompose(
            second ->
                read()
                    .thenCombine(
                        log().query(domain, key, KeyHistory::current),
                        (state, current) -> {
                          if (state.newestSecond > second
                              || current.isPresent()
                              || !state.openUploads.isEmpty()) {
                            throw new ReadException(IN_USE);
                          }
                          return second;
                        }))
        .exceptionallyCompose(LockedErasure::translate);
  }

  /** With object lock, no version is removed before all have been checked. */
  private CompletionStage<Void> removeAll(LockTime now) {
    Consumer<ObjectVersion> check = lockCheck(now);
    CompletionStage<Void> checked =
        catalog.policy(domain).hasObjectLock()
            ? forEachPage(
                page -> completedFuture(page).thenAccept(versions -> versions.forEach(check)))
            : completedFuture(null);
    return checked.thenCompose(
        done -> forEachPage(page -> removals(now).removeInOrder(page, check)));
  }

  private static Consumer<ObjectVersion> lockCheck(LockTime now) {
    return version -> ObjectLock.of(version).checkRemoval(now, false);
  }

  /** Goes from the oldest version to the newest, so that no old one becomes the current one. */
  private CompletionStage<Void> forEachPage(
      Function<List<ObjectVersion>, CompletionStage<?>> action) {
    return log()
        .allVersions(domain, key)
        .mapAsync(
            1,
            page -> {
              if (deadline - System.nanoTime() <= 0) {
                throw new ReadException(TOO_MANY_VERSIONS);
              }
              return action.apply(page).thenApply(done -> page);
            })
        .run(system)
        .thenAccept(done -> {});
  }

  /** An upload could otherwise become a locked version whose parts are erased. */
  private CompletionStage<Done> abortAll(Set<EntryId> uploads) {
    return Source.from(uploads)
        .mapAsync(1, upload -> log().append(domain, key, Content.EMPTY, Upload.endOf(upload)))
        .run(system);
  }

  private CompletionStage<Void> remove(EntryId entry, LockTime now) {
    return log()
        .versions(domain, key, history -> history.withEntry(entry))
        .thenCompose(versions -> removals(now).removeInOrder(versions, lockCheck(now)));
  }

  private CompletionStage<Long> fence(long newestSecond) {
    long now = clock.now().getEpochSecond();
    if (newestSecond > now + MAX_SECONDS_AHEAD) {
      throw new ReadException(IN_USE);
    }
    long second = Math.max(now, newestSecond);
    return policies
        .changePolicy(
            domain, List.of(WriteFence.refuseIdsUpTo(second)), Deadlines.remaining(deadline))
        .thenApply(FailedResult::orThrow)
        .thenCompose(stored -> fences.enforce(domain, deadline))
        .thenApply(enforced -> second);
  }

  private CompletionStage<KeyState> read() {
    KeyState state = new KeyState();
    return log().forEachSummary(domain, key, EntryFilter.ANY, state::add).thenApply(done -> state);
  }

  private VersionRemovals removals(LockTime now) {
    return log().destructive(now.reached().orElse(Instant.EPOCH)).removals(domain, key);
  }

  private ObjectLog log() {
    return objects.within(Deadlines.remaining(deadline));
  }

  private CompletionStage<LockTime> time() {
    boolean isNeeded = catalog.policy(domain).hasObjectLock();
    return LockTime.read(clock, isNeeded ? Deadlines.remaining(deadline) : Duration.ZERO);
  }

  private static <T> CompletionStage<T> translate(Throwable thrown) {
    return CompletableFuture.failedStage(
        thrown.getCause() instanceof ObjectException refusal
            ? new ReadException(new Failure(Failure.Reason.LOCKED, refusal.getMessage()))
            : thrown);
  }
}
