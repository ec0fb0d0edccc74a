package dev.ringo.job;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the jobs of a node until its actor system terminates. Each has its own thread, so that one
 * that blocks delays no other, and no request. Thread-safe.
 */
public final class Jobs {
  /** The threads for actors that no put or get waits for. They may block on the disk. */
  public static final DispatcherSelector DISPATCHER =
      DispatcherSelector.fromConfig("ringo.maintenance.dispatcher");

  private static final Logger LOG = LoggerFactory.getLogger(Jobs.class);

  /** Short steps add up to a pause of this length. The pause after a long one is capped. */
  private static final long MIN_PAUSE = Duration.ofMillis(10).toNanos();

  private static final long MAX_PAUSE = Duration.ofSeconds(5).toNanos();
  private static final long WARNING_SPACING = Duration.ofMinutes(1).toNanos();
  private static final int MAX_CAUSE_LENGTH = 400;

  /** How long the termination waits for running steps. One may wait for a reply in vain. */
  private static final long STOP_TIMEOUT = Duration.ofSeconds(2).toNanos();

  private final ActorSystem<?> system;
  private final JobSettings settings;
  private final List<Runner<?>> runners = new CopyOnWriteArrayList<>();
  private volatile boolean isStopped;

  public Jobs(ActorSystem<?> system) {
    this.system = system;
    this.settings = JobSettings.from(system.settings().config());
    system.classicSystem().registerOnTermination(this::stop);
  }

  /** Ends the jobs, and waits for their steps, because they write to the node's directory. */
  private void stop() {
    isStopped = true;
    runners.forEach(runner -> runner.queue.wakeUps().release());
    long deadline = System.nanoTime() + STOP_TIMEOUT;
    try {
      for (Runner<?> runner : runners) {
        TimeUnit.NANOSECONDS.timedJoin(runner.thread, deadline - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Starts a job. Its name, in lower case with hyphens, is shown to operators and in metrics. */
  public <K> void start(String name, JobQueue<K> queue, Job<K> job) {
    Runner<K> runner = new Runner<>(name, queue, job);
    runners.add(runner);
    runner.thread.start();
  }

  /** Starts a job that has no items, and runs a task with a fixed delay. */
  public void repeat(String name, Duration delay, Task task) {
    JobQueue<String> queue = new JobQueue<>();
    queue.addAfter(name, delay);
    start(
        name,
        queue,
        item -> {
          task.run();
          return Step.after(delay);
        });
  }

  /** The step of a job without items. */
  public interface Task {
    void run() throws IOException;
  }

  /** Ends all backoffs, because the cause of the failures may have ended. */
  public void retryFailed() {
    runners.forEach(runner -> runner.queue.retryFailed());
  }

  /** Returns the jobs, sorted by name. */
  public List<JobStatus> statuses() {
    return runners.stream()
        .map(Runner::status)
        .sorted(Comparator.comparing(JobStatus::name))
        .toList();
  }

  /** Describes a failure for an operator, in one line. */
  public static String causeOf(Throwable failure) {
    if ((failure instanceof CompletionException
            || failure instanceof ExecutionException
            || failure instanceof UncheckedIOException)
        && failure.getCause() != null) {
      return causeOf(failure.getCause());
    }
    String cause = failure.getClass() == IOException.class ? failure.getMessage() : null;
    if (failure instanceof AccessDeniedException denied) {
      cause = denied.getFile() + " (Permission denied)";
    } else if (failure instanceof NoSuchFileException missing) {
      cause = missing.getFile() + " (No such file or directory)";
    }
    String line = (cause == null ? failure.toString() : cause).replace('\n', ' ');
    return line.substring(0, Math.min(line.length(), MAX_CAUSE_LENGTH));
  }

  /** Returns a daemon thread that is not started yet, for blocking work that happens only once. */
  public static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  private final class Runner<K> {
    private final String name;
    private final JobQueue<K> queue;
    private final Job<K> job;
    private final Thread thread;
    private long unpausedNanos;
    private long resumeNanos = System.nanoTime();
    private long nextWarningNanos = resumeNanos;

    Runner(String name, JobQueue<K> queue, Job<K> job) {
      this.name = name;
      this.queue = queue;
      this.job = job;
      this.thread = daemon("ringo-" + name, this::run);
    }

    JobStatus status() {
      JobStatus status = queue.status(name, job, settings);
      return job.fault()
          .map(
              it ->
                  new JobStatus(
                      name,
                      JobStatus.State.FAILING,
                      1,
                      1,
                      status.lastSuccess(),
                      Optional.of(it),
                      List.of(it)))
          .orElse(status);
    }

    void run() {
      while (!isStopped) {
        long pause = resumeNanos - System.nanoTime();
        long delay = Math.max(queue.delay(), pause > 0 && job.isPaced() ? pause : 0);
        if (delay > 0) {
          await(delay);
        } else {
          queue.begin().ifPresent(this::step);
        }
      }
    }

    private void await(long nanos) {
      try {
        queue.wakeUps().tryAcquire(nanos, TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        LOG.debug("Ignoring an interrupt: a job ends only with its actor system");
      }
    }

    private void step(K item) {
      long start = System.nanoTime();
      try {
        queue.end(job.step(item), job);
      } catch (Throwable e) {
        // An error must not end the thread: reading a truncated mapped file throws one.
        if (job.isBlockedBy(e)) {
          queue.end(Step.blocked(causeOf(e)), job);
        } else {
          log(item, e, queue.fail(causeOf(e), job));
        }
      }
      long end = System.nanoTime();
      unpausedNanos += end - start;
      long least = job.takePause().toNanos();
      if (unpausedNanos >= MIN_PAUSE || least > 0) {
        resumeNanos = end + Math.max(least, Math.min(unpausedNanos, MAX_PAUSE));
        unpausedNanos = 0;
      }
    }

    private void log(K item, Throwable failure, boolean isRepeated) {
      // Requests are expected to fail during shutdown.
      if (isRepeated
          && System.nanoTime() - nextWarningNanos >= 0
          && CoordinatedShutdown.get(system).getShutdownReason().isEmpty()) {
        nextWarningNanos = System.nanoTime() + WARNING_SPACING;
        LOG.warn("The job {} keeps failing on {}", name, JobQueue.describe(item, job), failure);
      } else {
        LOG.debug("The job {} failed on {}", name, item, failure);
      }
    }
  }
}
