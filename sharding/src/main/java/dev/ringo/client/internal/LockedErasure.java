package dev.ringo.client.internal;

import akka.Done;
import akka.stream.javadsl.Source;
import dev.ringo.client.FailedResult;
import dev.ringo.client.Failure;
import dev.ringo.client.ReadException;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.objects.ObjectException;
import dev.ringo.objects.ObjectHistory;
import dev.ringo.objects.ObjectLock;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.PartLiveness;
import dev.ringo.objects.Upload;
import dev.ringo.retention.WriteFence;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Prepares an erasure in a bucket, which may get locks at any time. An erasure has no place in the
 * log, so the versions are first removed by conditional appends, which a concurrent lock either
 * prevents or fails on. Stages fail with a {@link ReadException}.
 */
final class LockedErasure {
  /** How far ahead of the clock the fence may move the ids of all new entries, in seconds. */
  private static final long MAX_SECONDS_AHEAD = 60;

  private static final Failure IN_USE =
      new Failure(
          Failure.Reason.BUSY,
          "the key was written during its erasure, or has timestamps in the future: try again later");

  private final StatusClient client;
  private final DomainName domain;
  private final byte[] key;
  private final long deadline;

  LockedErasure(StatusClient client, DomainName internalName, byte[] key, long deadlineNanos) {
    this.client = client;
    this.domain = internalName;
    this.key = key;
    this.deadline = deadlineNanos;
  }

  /** What the entries of the key amount to. */
  private static final class KeyState {
    final ObjectHistory history = new ObjectHistory();
    final Set<EntryId> openUploads = new HashSet<>();
    final PartLiveness uploads = new PartLiveness();
    long newestSecond;

    void add(ObjectEntry entry) {
      history.add(entry);
      uploads.add(entry);
      newestSecond = Math.max(newestSecond, entry.id().seconds());
      Upload.idOf(entry)
          .ifPresent(
              upload -> {
                if (uploads.hasEnded(upload)) {
                  openUploads.remove(upload);
                } else {
                  openUploads.add(upload);
                }
              });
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
        .thenCompose(
            now ->
                read()
                    .thenCompose(
                        state ->
                            removeAll(state.history.versions(), now)
                                .thenCompose(removed -> abortAll(state.openUploads))))
        .thenCompose(removed -> read())
        .thenCompose(state -> fence(state.newestSecond))
        .thenCompose(
            second ->
                read()
                    .thenApply(
                        state -> {
                          if (state.newestSecond > second
                              || state.history.current().isPresent()
                              || !state.openUploads.isEmpty()) {
                            throw new ReadException(IN_USE);
                          }
                          return second;
                        }))
        .exceptionallyCompose(LockedErasure::translate);
  }

  /** Goes from the oldest to the newest, so that no old version becomes the current one. */
  private CompletionStage<Done> removeAll(List<ObjectVersion> newestFirst, LockTime now) {
    newestFirst.forEach(version -> ObjectLock.of(version).checkRemoval(now, false));
    List<ObjectVersion> versions = new ArrayList<>(newestFirst);
    Collections.reverse(versions);
    boolean expectsLocks = client.catalog.policy(domain).hasObjectLock();
    return Source.from(versions)
        .mapAsync(
            1, version -> expectsLocks ? remove(version.entry().id(), now) : appendRemoval(version))
        .run(client.system);
  }

  /** Reads nothing. A removal that misses a lock has no effect, which the last read then finds. */
  private CompletionStage<Void> appendRemoval(ObjectVersion version) {
    return log()
        .append(domain, key, Content.EMPTY, Attributes.removalOf(version).applyTo(Metadata.NONE))
        .thenAccept(id -> {});
  }

  /** An upload could otherwise become a locked version whose parts are erased. */
  private CompletionStage<Done> abortAll(Set<EntryId> uploads) {
    return Source.from(uploads)
        .mapAsync(1, upload -> log().append(domain, key, Content.EMPTY, Upload.endOf(upload)))
        .run(client.system);
  }

  private CompletionStage<Void> remove(EntryId entry, LockTime now) {
    return log()
        .decide(
            domain,
            key,
            history -> {
              Optional<ObjectVersion> version =
                  history.versions().stream().filter(it -> it.entry().id().equals(entry)).findAny();
              version.map(ObjectLock::of).ifPresent(lock -> lock.checkRemoval(now, false));
              return version.map(Attributes::removalOf);
            })
        .thenAccept(history -> {});
  }

  private CompletionStage<Long> fence(long newestSecond) {
    long now = ClusterClock.get(client.system).now().getEpochSecond();
    if (newestSecond > now + MAX_SECONDS_AHEAD) {
      throw new ReadException(IN_USE);
    }
    long second = Math.max(now, newestSecond);
    return client
        .changePolicy(
            domain, List.of(WriteFence.refuseIdsUpTo(second)), Erasures.remaining(deadline))
        .thenApply(FailedResult::orThrow)
        .thenCompose(stored -> new Fences(client).enforce(domain, deadline))
        .thenApply(enforced -> second);
  }

  private CompletionStage<KeyState> read() {
    KeyState state = new KeyState();
    return log()
        .forEach(domain, key, value -> state.add(ObjectLog.entryOf(value)))
        .thenApply(done -> state);
  }

  private ObjectLog log() {
    return ObjectLog.of(client.system, Erasures.remaining(deadline));
  }

  private CompletionStage<LockTime> time() {
    boolean isNeeded = client.catalog.policy(domain).hasObjectLock();
    return LockTime.read(client.system, isNeeded ? Erasures.remaining(deadline) : Duration.ZERO);
  }

  private static <T> CompletionStage<T> translate(Throwable thrown) {
    return CompletableFuture.failedStage(
        thrown.getCause() instanceof ObjectException refusal
            ? new ReadException(new Failure(Failure.Reason.LOCKED, refusal.getMessage()))
            : thrown);
  }
}
