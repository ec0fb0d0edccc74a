package dev.ringo.metadata.view;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.cluster.Cluster;
import com.typesafe.config.Config;
import dev.ringo.journal.ConfigSection;
import dev.ringo.metadata.host.LogFiles;
import dev.ringo.metadata.host.MetadataDirectory;
import dev.ringo.metadata.image.DiskFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downs this member when one of its disks is broken, and retires its store if that is the data
 * disk. See {@code docs/design/faults.md#broken-disks}. Thread-safe.
 */
public final class DiskMonitor {

  private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

  /** The number of consecutive errors that are persistent. */
  private static final int MAX_ERRORS = 6;

  private final ActorSystem<?> system;
  private final ClusterView view;
  private final Announcements announcements;
  private final List<DiskProbe> probes = new CopyOnWriteArrayList<>();
  private volatile Optional<DiskFailure> dataFailure = Optional.empty();
  private volatile boolean hasMetadataFailed;

  public DiskMonitor(ActorSystem<?> system, ClusterView view, Announcements announcements) {
    this.view = view;
    this.announcements = announcements;
    this.system = system;
  }

  /** Starts watching the node's directories, if it has any. They must be open. */
  public void start() {
    Config config = system.settings().config();
    Optional<Path> metadata = MetadataDirectory.of(config);
    Duration timeout = config.getDuration("ringo.store.stall-timeout");
    new ConfigSection(config.getConfig("ringo"), "ringo")
        .require(timeout.toSeconds() >= 1, "store.stall-timeout", "at least 1 s");
    if (metadata.isPresent() && view.self().isPresent()) {
      watch(
          Path.of(config.getString("ringo.journal.directory")),
          timeout,
          failure -> {
            dataFailure = Optional.of(failure);
            announcements.retire(failure);
          });
    }
    if (metadata.isPresent() && !config.getString(MetadataDirectory.SETTING).isEmpty()) {
      watch(metadata.get().resolve(LogFiles.DIRECTORY), timeout, any -> hasMetadataFailed = true);
    }
  }

  /** Returns why this member has retired its store. */
  public Optional<DiskFailure> dataFailure() {
    return dataFailure;
  }

  /** Whether a separate metadata directory has failed. */
  public boolean hasMetadataFailed() {
    return hasMetadataFailed;
  }

  /**
   * Returns how long the slowest directory takes to write, sync and read one block; 0 without a
   * disk.
   */
  public long latencyNanos() {
    return probes.stream().mapToLong(DiskProbe::latencyNanos).max().orElse(0);
  }

  public boolean hasFailed() {
    return hasMetadataFailed || dataFailure.isPresent();
  }

  private void watch(Path directory, Duration timeout, Consumer<DiskFailure> onFailure) {
    Thread thread =
        new Thread(
            () ->
                awaitFault(directory, timeout)
                    .ifPresent(
                        fault -> {
                          LOG.error("This node stops using {}: {}", directory, fault);
                          onFailure.accept(fault.kind());
                          Cluster cluster = Cluster.get(system);
                          cluster.down(cluster.selfAddress());
                        }),
            "ringo-disk-monitor");
    thread.setDaemon(true);
    thread.start();
  }

  /** Returns empty when the member stops. */
  private Optional<DiskProbe.Fault> awaitFault(Path directory, Duration timeout) {
    DiskProbe probe = new DiskProbe(() -> DiskProbe.testWrite(directory));
    probes.add(probe);
    int errors = 0;
    while (!isStopping()) {
      Optional<DiskProbe.Fault> fault = probe.run(timeout);
      errors = fault.isPresent() ? errors + 1 : 0;
      boolean isBroken =
          errors >= MAX_ERRORS || fault.filter(it -> it.kind() == DiskFailure.STALLED).isPresent();
      if (isBroken && !isStopping() && reachesOtherStore()) {
        return fault;
      }
      LockSupport.parkNanos((errors == 0 || isBroken ? INTERVAL : RETRY_INTERVAL).toNanos());
    }
    return Optional.empty();
  }

  private boolean isStopping() {
    return system.whenTerminated().isCompleted()
        || CoordinatedShutdown.get(system).getShutdownReason().isPresent();
  }

  /** The last store stays, because it may still serve reads. */
  private boolean reachesOtherStore() {
    return !Set.of(view.ownNode().orElseThrow()).containsAll(view.membership().reachable());
  }
}
