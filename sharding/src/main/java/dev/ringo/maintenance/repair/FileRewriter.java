package dev.ringo.maintenance.repair;

import dev.ringo.job.Job;
import dev.ringo.job.JobQueue;
import dev.ringo.job.Step;
import dev.ringo.journal.FileJournal;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.ring.ChunkId;
import java.io.IOException;
import java.util.Optional;

/**
 * The job {@code rewrite}, which replaces a data file that cannot be repaired in place: it has
 * unreadable sectors, or is still damaged after all its entries were repaired. No entry is removed.
 */
record FileRewriter(RepairContext context) implements Job<ChunkId> {

  void start() {
    context.start("rewrite", new JobQueue<>(), this::hasDamagedFile, this);
  }

  private boolean hasDamagedFile(ChunkId chunk) {
    return context.findings().hasSpans(chunk) || context.health().hasBadSector(chunk);
  }

  @Override
  public Step step(ChunkId chunk) throws IOException {
    Optional<PublishedReplica> found = context.replicaOf(chunk);
    if (found.isEmpty()) {
      // A replica that is only reloading wakes this job again, and is scrubbed if it fails to.
      return Step.DONE;
    }
    PublishedReplica replica = found.get();
    context.findings().setSpans(replica, context.findings().spansOf(replica));
    boolean hasBadSector = context.health().hasBadSector(chunk);
    if (!hasBadSector && (!hasDamagedFile(chunk) || replica.stored().isDamaged())) {
      // The repair of the entries comes first, and wakes this job.
      return Step.DONE;
    } else if (isLastCopy(replica)
        && (hasBadSector || !FileJournal.completeHeads(context.system(), chunk.directoryName()))) {
      // A rewrite that fails replays the file, which is unreadable if it lacks an event and its
      // heads.
      return Step.blocked("it is the last copy, and a rewrite could lose more of it");
    } else if (!replica.isClosed()) {
      return context.awaitSeal(chunk);
    }
    context.rewrite(replica, index -> context.fetch(replica, index));
    return Step.DONE;
  }

  private boolean isLastCopy(PublishedReplica replica) {
    return context.catalog().states().find(replica.info().id()).stream()
        .flatMap(state -> state.inSync().stream())
        .filter(it -> context.view().membership().reaches(it.storeId()))
        .allMatch(replica.replica()::equals);
  }
}
