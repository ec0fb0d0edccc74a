package dev.ringo.replication;

import dev.ringo.ring.ChunkId;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which chunks a node reports to their owners, and when. A bounded window of chunks is in
 * progress, most endangered first, and each completion admits the next one. Modelled on the resync
 * queue of Garage.
 *
 * <pre>
 *   delayed ──due──> ready ──a slot is free──> running ──reconciled──> removed
 *      ^──── its lease has expired, and another chunk needs the slot ────┘
 * </pre>
 *
 * <p>Holds at most one task per chunk. Times are nanoseconds since a recent origin. Pure; not
 * thread-safe.
 */
public final class ReconcileQueue {

  /** Why a node reports a chunk. Orders chunks that are equally endangered. */
  public enum Role {
    /** Only this node knows of the problem. */
    WITNESS,
    /** All holders of a replica know of the problem, and this node is the one to report it. */
    PRIMARY,
    /** Another node should report the problem, so this one gives it a head start. */
    BACKUP
  }

  /**
   * The work that a chunk needs.
   *
   * @param survivors number of usable replicas; the lowest goes first
   * @param isMove whether the chunk is fully replicated, and only misplaced
   * @param bytes how much may have to be copied
   * @param isHandover whether it is a move that a leaving node waits for
   */
  public record Need(int survivors, Role role, boolean isMove, long bytes, boolean isHandover) {

    public Need(int survivors, Role role, boolean isMove, long bytes) {
      this(survivors, role, isMove, bytes, false);
    }

    /** The report of a witness seldom leads to a copy of the whole chunk. */
    boolean isLargeRepair() {
      return !isMove && role != Role.WITNESS && bytes >= LARGE_BYTES;
    }
  }

  /**
   * The limits of a queue.
   *
   * @param window maximum number of running chunks
   * @param moves maximum number of those that are moves
   * @param bytesPerSecond expected copy rate of the whole window
   */
  public record Limits(int window, int moves, long bytesPerSecond) {
    /**
     * Returns how many large repairs use up the rate. More would only delay the most endangered
     * chunks, and fill the queues in which clients' requests and shard allocations wait.
     */
    long largeRepairs() {
      long atRate = bytesPerSecond == 0 ? window : bytesPerSecond / LARGE_BYTES;
      return Math.max(2, Math.min(atRate, window / 2));
    }
  }

  /** The size from which a chunk is large, and the bytes per second that its copy should get. */
  static final long LARGE_BYTES = 16L * 1024 * 1024;

  private static final long SECOND = 1_000_000_000;
  static final long BACKUP_DELAY = 5 * SECOND;
  static final long MIN_LEASE = 5 * SECOND;
  private static final long MAX_LEASE = 600 * SECOND;
  private static final long MIN_BACKOFF = 2 * SECOND;
  private static final long MAX_BACKOFF = 60 * SECOND;

  /** The first report only wakes the owner, which acts on later ones. */
  private static final long MIN_RESEND = SECOND / 10;

  private static final long RESEND = SECOND;

  /** Reports back off to the time since the chunk last changed, divided by this. */
  private static final int RESEND_DIVISOR = 10;

  private static final long MAX_RESEND = 30 * SECOND;

  /** A lease is at least this multiple of the average time to completion. */
  private static final int LEASE_FACTOR = 3;

  /** The number of completions that dominate that average. */
  private static final int SMOOTHING = 8;

  /** While other chunks are ready, retries get the window divided by this. */
  private static final int RETRY_SHARE = 4;

  private static final Comparator<Task> BY_URGENCY =
      Comparator.<Task, Boolean>comparing(task -> task.need.isMove())
          .thenComparingInt(task -> task.need.survivors())
          .thenComparing(task -> task.need.role())
          .thenComparingLong(task -> task.sequence);

  /** A chunk in the queue. The fields that order it do not change while it is ready. */
  private static final class Task {
    final ChunkId chunk;
    Need need;
    long sequence;

    /** The backoff after the last expired lease; 0 if none has expired. */
    long backoff;

    OptionalLong admitted = OptionalLong.empty();
    long resendInterval;

    /** When the chunk was admitted, or last changed. */
    long changed;

    Task(ChunkId chunk, Need need) {
      this.chunk = chunk;
      this.need = need;
    }

    boolean isRetry() {
      return backoff > 0;
    }
  }

  /** Chunks that wait for a slot. */
  private static final class Ready {
    final NavigableSet<Task> fresh = new TreeSet<>(BY_URGENCY);

    /** Retries take turns, so that chunks that are stuck for good cannot starve the others. */
    final NavigableSet<Task> retries =
        new TreeSet<>(
            Comparator.<Task, Boolean>comparing(task -> task.need.isMove())
                .thenComparingLong(task -> task.sequence));
  }

  private final Limits limits;
  private final Map<ChunkId, Task> tasks = new HashMap<>();
  private final DueQueue<Task> delayed = new DueQueue<>();
  private final Ready largeRepairs = new Ready();
  private final Ready handovers = new Ready();
  private final Ready others = new Ready();
  private final Set<Task> running = new LinkedHashSet<>();
  private final DueQueue<Task> reports = new DueQueue<>();
  private long sequence;
  private long averageDuration;

  public ReconcileQueue(Limits limits) {
    this.limits = limits;
  }

  /** Adds a chunk, or updates its need. */
  public void offer(ChunkId chunk, Need need, long now) {
    Task task = tasks.get(chunk);
    if (task == null) {
      task = new Task(chunk, need);
      tasks.put(chunk, task);
      delayed.schedule(task, need.role() == Role.BACKUP ? now + BACKUP_DELAY : now);
    } else if (!task.need.equals(need)) {
      boolean wasReady = readySetOf(task).remove(task);
      boolean isMoreUrgent =
          need.survivors() < task.need.survivors() || need.role().compareTo(task.need.role()) < 0;
      task.need = need;
      if (isMoreUrgent && !running.contains(task)) {
        task.backoff = 0;
        delayed.schedule(task, now);
      } else if (wasReady) {
        readySetOf(task).add(task);
      }
    }
  }

  /** Ends the backoff of a running chunk's reports, because it or the cluster has changed. */
  public void resetReports(ChunkId chunk, long now) {
    Task task = tasks.get(chunk);
    if (running.contains(task)) {
      task.changed = now;
      if (task.resendInterval > RESEND) {
        task.resendInterval = MIN_RESEND;
        reports.schedule(task, now);
      }
    }
  }

  /** Removes a chunk that needs nothing now, which frees its slot. */
  public void remove(ChunkId chunk, long now) {
    Task task = tasks.remove(chunk);
    if (task == null) {
      return;
    }
    delayed.remove(task);
    readySetOf(task).remove(task);
    running.remove(task);
    reports.remove(task);
    if (tasks.isEmpty()) {
      averageDuration = 0;
    } else if (task.admitted.isPresent()) {
      averageDuration += (now - task.admitted.getAsLong() - averageDuration) / SMOOTHING;
    }
  }

  /** Fills the window, and returns the chunks to report now. Call it by {@link #nextDue}. */
  public List<ChunkId> poll(long now) {
    for (Task task : delayed.poll(now, Integer.MAX_VALUE)) {
      task.sequence = ++sequence;
      readySetOf(task).add(task);
    }
    boolean isAdmitted = true;
    while (isAdmitted) {
      isAdmitted =
          (!isLoneReplicaWaiting() && admitNext(handovers, 0, now))
              || admitNext(largeRepairs, limits.largeRepairs() / 2, now)
              || admitNext(others, limits.window() / RETRY_SHARE, now);
    }
    List<Task> due = reports.poll(now, limits.window());
    for (Task task : due) {
      reports.schedule(task, now + task.resendInterval);
      long longest = Math.min(Math.max(RESEND, (now - task.changed) / RESEND_DIVISOR), MAX_RESEND);
      task.resendInterval = Math.min(2 * task.resendInterval, longest);
    }
    return due.stream().map(task -> task.chunk).toList();
  }

  private boolean isLoneReplicaWaiting() {
    return Stream.of(largeRepairs.fresh, others.fresh)
        .filter(it -> !it.isEmpty())
        .map(it -> it.first().need)
        .anyMatch(it -> !it.isMove() && it.survivors() <= 1);
  }

  private boolean admitNext(Ready ready, long retrySlots, long now) {
    long retries =
        running.stream().filter(task -> task.isRetry() && readyOf(task) == ready).count();
    boolean retryFirst =
        retries < retrySlots && !ready.retries.isEmpty() && !ready.retries.first().need.isMove();
    return (retryFirst && admitFirst(ready.retries, now))
        || admitFirst(ready.fresh, now)
        || admitFirst(ready.retries, now);
  }

  private boolean admitFirst(NavigableSet<Task> candidates, long now) {
    if (candidates.isEmpty() || !makeRoomFor(candidates.first(), now)) {
      return false;
    }
    Task task = candidates.pollFirst();
    task.admitted = OptionalLong.of(now);
    task.changed = now;
    task.resendInterval = MIN_RESEND;
    running.add(task);
    reports.schedule(task, now);
    return true;
  }

  private boolean makeRoomFor(Task task, long now) {
    if (task.need.isMove() && !task.need.isHandover() && !largeRepairs.fresh.isEmpty()) {
      // It would take its rate from them.
      return false;
    }
    List<Task> moves = running.stream().filter(other -> other.need.isMove()).toList();
    if (task.need.isMove() && moves.size() >= limits.moves()) {
      return evictOneOf(moves, now);
    }
    List<Task> large = running.stream().filter(other -> other.need.isLargeRepair()).toList();
    if (task.need.isLargeRepair() && large.size() >= limits.largeRepairs()) {
      return evictOneOf(large, now);
    }
    return running.size() < limits.window() || evictOneOf(running, now);
  }

  private boolean evictOneOf(Collection<Task> candidates, long now) {
    Optional<Task> expired =
        candidates.stream()
            .filter(task -> now - task.admitted.getAsLong() >= leaseOf(task))
            .findFirst();
    expired.ifPresent(
        task -> {
          running.remove(task);
          reports.remove(task);
          task.backoff = Math.min(Math.max(MIN_BACKOFF, 2 * task.backoff), MAX_BACKOFF);
          delayed.schedule(task, now + task.backoff);
        });
    return expired.isPresent();
  }

  /**
   * Returns the time after which a chunk counts as stuck. Its owner continues without a slot, so a
   * lease that did not adapt to a slow cluster would let owners pile up.
   */
  private long leaseOf(Task task) {
    long sharing =
        task.need.isLargeRepair()
            ? Math.min(limits.window(), LEASE_FACTOR * limits.largeRepairs())
            : limits.window();
    long copySeconds = task.need.bytes() * sharing / Math.max(1, limits.bytesPerSecond());
    long expected = Math.max(copySeconds * SECOND, LEASE_FACTOR * averageDuration);
    return MIN_LEASE + Math.min(expected, MAX_LEASE);
  }

  private NavigableSet<Task> readySetOf(Task task) {
    return task.isRetry() ? readyOf(task).retries : readyOf(task).fresh;
  }

  private Ready readyOf(Task task) {
    if (task.need.isHandover()) {
      return handovers;
    }
    return task.need.isLargeRepair() ? largeRepairs : others;
  }

  /** Returns when to {@link #poll} next; {@link Long#MAX_VALUE} if the queue is empty. */
  public long nextDue() {
    return Math.min(delayed.nextDue(), reports.nextDue());
  }

  /** Returns a snapshot of the chunks in the window. */
  public Set<ChunkId> running() {
    return running.stream().map(task -> task.chunk).collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the number of chunks that are running or waiting. */
  public int size() {
    return tasks.size();
  }
}
