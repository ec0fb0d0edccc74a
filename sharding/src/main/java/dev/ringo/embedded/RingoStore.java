package dev.ringo.embedded;

import static dev.ringo.format.BlobRef.BLOCK_BYTES;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.sharding.ClusterShardingHealthCheck;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.ringo.bucket.LifecycleService;
import dev.ringo.bucket.PartExpiry;
import dev.ringo.bucket.UploadCleaner;
import dev.ringo.entity.HandOver;
import dev.ringo.entity.Owners;
import dev.ringo.extension.PermanentActor;
import dev.ringo.journal.ConfigSection;
import dev.ringo.maintenance.compaction.Compactor;
import dev.ringo.maintenance.erasure.Eraser;
import dev.ringo.maintenance.proof.RootRecorder;
import dev.ringo.maintenance.repair.RepairService;
import dev.ringo.maintenance.retention.CatalogExport;
import dev.ringo.maintenance.retention.ExpiryHook;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.Connectivity;
import dev.ringo.metadata.view.DiskMonitor;
import dev.ringo.metadata.view.LeaveRequests;
import dev.ringo.model.ValueLimits;
import dev.ringo.monitoring.HealthHost;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.ReplicaBounds;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.store.ErasedKeys;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import scala.jdk.javaapi.FutureConverters;

/** Starts a storage node in the actor system of a cluster member. */
public final class RingoStore {

  /** Message overhead in bytes in addition to the value: key, frames and addresses. */
  private static final int MESSAGE_OVERHEAD_BYTES = 64 * 1024;

  private static final Duration READY_TIMEOUT = Duration.ofSeconds(2);

  private RingoStore() {}

  /**
   * Starts the replicas and owners of a node. Its cluster roles must be those of {@link
   * dev.ringo.cluster.Membership#roles}. Call this once, before the first {@link RingoClient#get}.
   *
   * @throws IllegalStateException if the roles are missing
   * @throws ConfigException if a setting under {@code ringo} is invalid
   */
  public static void start(ActorSystem<?> system) {
    Config ringo = system.settings().config().getConfig("ringo");
    checkFrameSize(system.settings().config());
    ErasedKeys.start(system);
    if (isRetired(system)) {
      LocalReplicaInventory.get(system)
          .startBlobs(system, ClusterView.get(system).ownNode().orElseThrow());
      Owners.get(system);
    } else {
      startStore(system, new ConfigSection(ringo, "ringo").bytesOrShare("memory.max-bytes"));
    }
    HandOver.install(system);
    LeaveRequests.start(system, () -> HandOver.get(system).leave());
    DiskMonitor.get(system).start();
  }

  private static boolean isRetired(ActorSystem<?> system) {
    ClusterView view = ClusterView.get(system);
    return view.self().isEmpty() && view.ownNode().isPresent();
  }

  private static void startStore(ActorSystem<?> system, long maxBytes) {
    ActorRef<ReplicaHost.Command> host = LocalReplicaInventory.get(system).start(system, maxBytes);
    ExpiryHook.get(system).install(replica -> new PartExpiry(system, replica));
    RepairService.start(system, host);
    PermanentActor.start(
        system,
        ReplicaBounds.create(LocalReplicaInventory.get(system)),
        ReplicaBounds.NAME,
        Props.empty());
    Connectivity.get(system);
    Owners.get(system);
    Eraser.start(system, host);
    Compactor.start(system, host);
    RootRecorder.start(system);
    UploadCleaner.start(system);
    LifecycleService.start(system);
    CatalogExport.start(system);
    // It visits all replicas when a node fails, which must not delay requests.
    PermanentActor.start(
        system, HealthHost.create(), HealthHost.NAME, DispatcherSelector.blocking());
    HealthLog.start(system);
  }

  /**
   * Whether the node is ready: its shards are registered, and a majority of the storage nodes
   * responds. Completes within seconds.
   */
  public static CompletionStage<Boolean> isReady(ActorSystem<?> system) {
    if (!MetadataLog.get(system).hasJoined()) {
      return CompletableFuture.completedFuture(false);
    } else if (isRetired(system)) {
      return CompletableFuture.completedFuture(true);
    }
    ClusterShardingHealthCheck shards = new ClusterShardingHealthCheck(Adapter.toClassic(system));
    return FutureConverters.asJava(shards.apply())
        .exceptionally(notYet -> false)
        .thenCompose(
            isRegistered ->
                (Boolean) isRegistered
                    ? Connectivity.get(system).awaitMajority(READY_TIMEOUT)
                    : CompletableFuture.completedFuture(false));
  }

  private static void checkFrameSize(Config config) {
    String path = "akka.remote.artery.advanced.maximum-frame-size";
    ValueLimits values = ValueLimits.from(config.getConfig("ringo"));
    boolean hasBlocks = values.max() > values.inline();
    int longest = hasBlocks ? Math.max(values.inline(), BLOCK_BYTES) : values.inline();
    long needed = (long) longest + MESSAGE_OVERHEAD_BYTES;
    if (config.getBytes(path) < needed) {
      throw new ConfigException.BadValue(
          config.getValue(path).origin(),
          path,
          ("must be at least the largest inline value or block of a large value + %s = %s"
                  + " bytes")
              .formatted(MESSAGE_OVERHEAD_BYTES, needed));
    }
  }
}
