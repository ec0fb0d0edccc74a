package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.extension.PermanentActor;
import dev.ringo.job.Jobs;
import dev.ringo.journal.FileJournal;
import dev.ringo.maintenance.compaction.DeadValues;
import dev.ringo.maintenance.erasure.ReplicaActors;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.TailQuarantine;
import java.time.Duration;

/**
 * Starts the jobs that find and repair damage in a node's replica files.
 *
 * <pre>
 *   {@link FileMonitor} ──> {@link ScrubJobs} ──┬─ lost files ───────> the replica is reopened, and rebuilt
 *                               ├─ damaged blobs ────> the blob host pulls them
 *                               ├─ damaged entries ──> {@link Repairer}
 *                               └─ other damage ─────> {@link FileRewriter}
 *   what no node can repair ──> {@link DeadDamageRemover}, or on request {@link DamageDiscarder}
 * </pre>
 */
public final class RepairService {

  private RepairService() {}

  /** Does nothing on a node without a disk. */
  public static void start(
      ClusterView view, NodeRpc rpc, Catalog catalog, ReplicaActors actors, DeadValues deadValues) {
    ActorSystem<?> system = actors.system();
    LocalReplicaInventory local = actors.local();
    if (local.areInMemory()) {
      return;
    }
    ScrubSettings settings = ScrubSettings.from(system.settings().config().getConfig("ringo"));
    StoreBean.register(system, view.ownNode().orElseThrow(), local);
    ScrubFindings findings = new ScrubFindings(system, local);
    local.health().countDamageWith(findings::count);
    RepairContext context = new RepairContext(view, rpc, catalog, actors, findings);
    ScrubLog log = new ScrubLog(FileJournal.directory(system), settings.period());
    ScrubJobs scrubs = new ScrubJobs(context, log, settings);
    DamageDiscarder discarder = new DamageDiscarder(context, scrubs);
    DeadDamageRemover remover = new DeadDamageRemover(context, deadValues);
    scrubs.start();
    discarder.start();
    remover.start();
    new FileMonitor(context, scrubs, log, settings.fileCheckPeriod()).start();
    new Repairer(context).start();
    new FileRewriter(context).start();
    local
        .jobs()
        .repeat(
            "tail-cleanup",
            Duration.ofHours(1),
            () -> TailQuarantine.deleteRemoved(FileJournal.directory(system), catalog::isRemoved));
    Scrubber scrubber = new Scrubber(local, scrubs, discarder, remover);
    PermanentActor.start(
        system,
        Behaviors.<Scrubber.Command>receiveMessage(scrubber::handle),
        Scrubber.NAME,
        Jobs.DISPATCHER);
  }
}
