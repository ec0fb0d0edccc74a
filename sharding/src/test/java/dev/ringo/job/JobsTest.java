package dev.ringo.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import dev.ringo.job.JobStatus.State;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The threads that run jobs. {@link JobQueueTest} has the rules that need a clock. */
final class JobsTest {
  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "jobs",
          ConfigFactory.parseString("akka.actor.provider = local")
              .withFallback(ConfigFactory.load()));
  private final Jobs jobs = new Jobs(system);
  private final JobQueue<String> queue = new JobQueue<>();

  @AfterEach
  void terminate() {
    system.terminate();
  }

  private JobStatus status() {
    return jobs.statuses().get(0);
  }

  @Test
  void aJobThatKeepsThrowingIsFailingUntilTheCauseEnds() {
    AtomicBoolean isDenied = new AtomicBoolean(true);
    jobs.repeat(
        "test",
        Duration.ofMillis(1),
        () -> {
          if (isDenied.get()) {
            throw new AccessDeniedException("file");
          }
        });
    await().atMost(Duration.ofMinutes(1)).until(() -> status().state() == State.FAILING);
    assertThat(status().problems().get(0)).hasToString("test: file (Permission denied)");
    isDenied.set(false);
    jobs.retryFailed();
    await().until(() -> status().state().isHealthy() && status().failed() == 0);
  }

  @Test
  void aStepThatHasBegunEndsBeforeTheSystemHasTerminated() throws Exception {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> terminating = new CompletableFuture<>();
    AtomicBoolean hasEnded = new AtomicBoolean();
    // Akka runs the last of these callbacks first.
    system.classicSystem().registerOnTermination((Runnable) () -> terminating.complete(null));
    jobs.repeat(
        "test",
        Duration.ofMillis(1),
        () -> {
          begun.complete(null);
          terminating.join();
          // Unlike parking, this cannot return early.
          new CompletableFuture<Void>().completeOnTimeout(null, 500, TimeUnit.MILLISECONDS).join();
          hasEnded.set(true);
        });
    begun.get(1, TimeUnit.MINUTES);
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(1, TimeUnit.MINUTES);
    assertThat(hasEnded).isTrue();
  }

  /** The JVM throws this error when a mapped file is truncated. */
  @Test
  void aJobSurvivesAnErrorAndAnItemThatItCannotDescribe() {
    queue.add("bad");
    queue.add("good");
    jobs.start(
        "test",
        queue,
        new Job<String>() {
          @Override
          public Step step(String item) {
            if (item.equals("bad")) {
              throw new InternalError("a fault");
            }
            return Step.DONE;
          }

          @Override
          public String describe(String item) {
            throw new IllegalStateException("no longer known");
          }
        });
    await().until(() -> status().lastSuccess().isPresent());
    assertThat(status().lastError().orElseThrow())
        .hasToString("bad: java.lang.InternalError: a fault");
  }

  @Test
  void aJobPausesForAsLongAsItHasWorked() {
    long work = Duration.ofMillis(50).toNanos();
    List<Long> times = new CopyOnWriteArrayList<>();
    queue.add("a");
    jobs.start(
        "test",
        queue,
        item -> {
          long start = System.nanoTime();
          while (System.nanoTime() - start < work) {
            LockSupport.parkNanos(work);
          }
          // An event does not end the pause.
          queue.add(item);
          times.addAll(List.of(start, System.nanoTime()));
          return Step.DONE;
        });
    await().until(() -> times.size() >= 4);
    assertThat(times.get(2) - times.get(1)).isGreaterThanOrEqualTo(work);
  }

  @Test
  void anIdleJobIsWokenByAnEventAndEndsWithItsSystem() throws Exception {
    CompletableFuture<Thread> runner = new CompletableFuture<>();
    jobs.start(
        "test",
        queue,
        item -> {
          runner.complete(Thread.currentThread());
          return Step.DONE;
        });
    await().until(queue.wakeUps()::hasQueuedThreads);
    queue.add("a");
    Thread thread = runner.get(1, TimeUnit.MINUTES);
    await().until(() -> status().state() == State.IDLE && queue.wakeUps().hasQueuedThreads());
    system.terminate();
    await().atMost(Duration.ofMinutes(1)).until(() -> !thread.isAlive());
  }

  @Test
  void aCauseIsOneShortLineWithoutWrappers() {
    IOException missing = new NoSuchFileException("file");
    assertThat(
            List.of(
                new CompletionException(new UncheckedIOException(missing)),
                new ExecutionException(missing)))
        .extracting(Jobs::causeOf)
        .containsOnly("file (No such file or directory)");
    assertThat(Jobs.causeOf(new IOException("two\nlines"))).isEqualTo("two lines");
    assertThat(Jobs.causeOf(new IOException())).isEqualTo("java.io.IOException");
    assertThat(Jobs.causeOf(new IllegalStateException("x".repeat(1_000))))
        .startsWith("java.lang.IllegalStateException: x")
        .hasSize(400);
  }
}
