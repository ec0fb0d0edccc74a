package dev.ringo.node.backup.archive;

import dev.ringo.format.Digests;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.remote.Pause;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * An exclusive write lease on something that has no locks. Its holder keeps a file in a {@link
 * Folder}, and replaces it periodically. If a file is not replaced, its process was killed, and
 * others remove it.
 *
 * <pre>
 *   others' files? --none--> add our own file --still none--> held
 *                  --they change--> refused       --others--> remove our own file, pause, again
 *                  --they stay--> remove them               --for long--> refused
 * </pre>
 */
public final class Lease implements AutoCloseable {

  /** Where all contenders keep their files. A list has every file that was added before it. */
  public interface Folder {
    List<String> list() throws IOException;

    /** Adds a file with a new name, and returns that name. */
    String add() throws IOException;

    void delete(String name) throws IOException;
  }

  private record InStore(Store store) implements Folder {
    private static final String FOLDER = "lease";

    @Override
    public List<String> list() throws IOException {
      return store.list(FOLDER);
    }

    @Override
    public String add() throws IOException {
      byte[] random = UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);
      String name = FOLDER + "/" + HexFormat.of().formatHex(Digests.sha256().digest(random));
      Path file = Files.write(Files.createTempFile("ringo", "lease"), random);
      try {
        store.add(file, name);
        return name;
      } finally {
        Files.deleteIfExists(file);
      }
    }

    @Override
    public void delete(String name) throws IOException {
      store.delete(name);
    }
  }

  /** A moment by both clocks, because the monotonic one stops while the machine is suspended. */
  private record Moment(long nanos, long millis) {
    static Moment now() {
      return new Moment(System.nanoTime(), System.currentTimeMillis());
    }

    boolean isOlderThan(Duration age) {
      return System.nanoTime() - nanos > age.toNanos()
          || System.currentTimeMillis() - millis > age.toMillis();
    }
  }

  /** Number of missed renewals after which the lease is considered expired. */
  private static final int MAX_MISSED_RENEWALS = 6;

  /** Number of intervals after which acquisition fails if other processes keep contending. */
  private static final int MAX_INTERVALS = 30;

  private final Folder folder;
  private final Duration interval;
  private final String command;
  private final String subject;
  private final ScheduledExecutorService renewals = newRenewalThread();
  private final ScheduledFuture<?> renewing;
  private volatile String leaseFile = "";
  private volatile Moment renewed = Moment.now();
  private volatile boolean isLost;

  /** Acquires the lease of a backup on its target. */
  Lease(Store store, Duration interval) throws IOException {
    this(new InStore(store), interval, "backup", "target");
  }

  /**
   * Acquires the lease, waiting for a stale one to expire. Fails if another process holds it.
   *
   * @param command names the holders in messages, such as "backup"
   * @param subject names what they write to, such as "target"
   */
  public Lease(Folder folder, Duration interval, String command, String subject)
      throws IOException {
    this.folder = folder;
    this.interval = interval;
    this.command = command;
    this.subject = subject;
    long begin = System.nanoTime();
    awaitRelease(folder.list());
    renew();
    while (!folder.list().equals(List.of(leaseFile))) {
      // Another process is acquiring the lease concurrently.
      folder.delete(leaseFile);
      leaseFile = "";
      if (System.nanoTime() - begin > MAX_INTERVALS * interval.toNanos()) {
        throw CommandFailure.failed(
            "other %ss to the same %s keep starting; run them one at a time"
                .formatted(command, subject));
      }
      Pause.forNanos(ThreadLocalRandom.current().nextLong(interval.toNanos()));
      awaitRelease(folder.list());
      renew();
    }
    renewing =
        renewals.scheduleWithFixedDelay(
            this::tryToRenew, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
  }

  static ScheduledExecutorService newRenewalThread() {
    return Executors.newSingleThreadScheduledExecutor(
        task -> {
          Thread thread = new Thread(task, "lease");
          thread.setDaemon(true);
          return thread;
        });
  }

  private void awaitRelease(List<String> others) throws IOException {
    if (others.isEmpty()) {
      return;
    }
    System.err.printf(
        "ringo %1$s: waiting, as another %1$s is in progress or was killed%n", command);
    for (int i = 0; i < 2 * MAX_MISSED_RENEWALS; i++) {
      Pause.forNanos(interval.toNanos());
      List<String> now = folder.list();
      if (now.isEmpty()) {
        return;
      } else if (!others.containsAll(now)) {
        throw isTaken();
      }
    }
    for (String stale : others) {
      folder.delete(stale);
    }
  }

  private void tryToRenew() {
    try {
      renew();
    } catch (IOException | CommandFailure e) {
      // The next attempt may succeed. If none does, check fails.
    }
  }

  private CommandFailure isTaken() {
    return CommandFailure.failed(
        "another %s to the same %s is in progress".formatted(command, subject));
  }

  /**
   * A late renewal counts only if the previous file is still there. Whoever removes it afterwards
   * finds the new one, and gives way.
   */
  private synchronized void renew() throws IOException {
    if (isLost) {
      return;
    }
    Moment now = Moment.now();
    String next = folder.add();
    String previous = leaseFile;
    if (!previous.isEmpty() && hasExpired() && !folder.list().contains(previous)) {
      isLost = true;
      folder.delete(next);
      return;
    }
    leaseFile = next;
    renewed = now;
    if (!previous.isEmpty()) {
      folder.delete(previous);
    }
  }

  private boolean hasExpired() {
    return renewed.isOlderThan(interval.multipliedBy(MAX_MISSED_RENEWALS));
  }

  /** Fails if the lease was not renewed in time, as another process may hold it by now. */
  void check() {
    if (isLost || hasExpired()) {
      throw CommandFailure.failed(
          "the %s %s was unresponsive for too long".formatted(command, subject));
    }
  }

  /**
   * Like {@link #check}, for a caller that retries: the failure is temporary unless another process
   * has taken the lease.
   */
  public void checkOrRetry() {
    if (hasExpired()) {
      tryToRenew();
    }
    if (isLost) {
      throw CommandFailure.failed(
          "another %s to the same %s took over while this one was stalled"
              .formatted(command, subject));
    } else if (hasExpired()) {
      throw CommandFailure.temporary("cannot renew the lease of the " + command);
    }
  }

  @Override
  public void close() throws IOException {
    renewing.cancel(false);
    renewals.shutdown();
    try {
      renewals.awaitTermination(interval.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    folder.delete(leaseFile);
  }
}
