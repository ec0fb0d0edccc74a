package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorRef;
import akka.cluster.typed.Cluster;
import dev.ringo.cluster.Membership;
import dev.ringo.journal.FileJournal;
import dev.ringo.metadata.MemberServices;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.TailQuarantine;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.store.BackgroundTask;
import java.time.Duration;

/** Starts the detection and repair of damage in a node's replica files. */
public final class RepairService {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration CLEANUP_INTERVAL = Duration.ofHours(1);

  private RepairService() {}

  /** Starts the scrubber and the repairer. Does nothing on a node without a disk. */
  public static void start(
      MemberServices member,
      LocalReplicaInventory local,
      ActorRef<ReplicaHost.Command> host,
      Scrubber.Rewriter rewriter) {
    if (local.areInMemory()) {
      return;
    }
    ScrubSettings scrub = ScrubSettings.from(member.config().getConfig("ringo"));
    Membership.nodeOf(Cluster.get(member.system()).selfMember().getRoles())
        .ifPresent(node -> StoreBean.register(member.system(), node, local));
    Repairer repairer = new Repairer(member, local, host);
    BackgroundTask.repeat(member.system(), "ringo-repairer", POLL_INTERVAL, repairer::repair);
    BackgroundTask.repeat(
        member.system(),
        "ringo-tail-cleaner",
        CLEANUP_INTERVAL,
        () ->
            TailQuarantine.deleteRemoved(
                FileJournal.directory(member.system()), member.catalog()::isRemoved));
    Scrubber.start(member, local, rewriter, scrub, host);
  }
}
