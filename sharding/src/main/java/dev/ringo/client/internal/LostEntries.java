package dev.ringo.client.internal;

import dev.ringo.client.ChunkReplicas;
import dev.ringo.client.ScanCursor;
import dev.ringo.replica.ReplicaReader;
import dev.ringo.replica.ReplicaReader.ReadReply;
import dev.ringo.replica.ReplicaReader.ReadStatus;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.LocalLog;
import dev.ringo.storage.log.Selection;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Detects entries that are permanently unreadable because they are corrupt on every replica. */
record LostEntries(StatusClient client, KnownChunks chunks) {

  /**
   * Returns the position after the first entry of a scan if this entry is lost; empty if a replica
   * does not respond, or a missing node may have another one.
   */
  CompletionStage<Optional<ScanCursor>> positionAfter(
      DomainName domain, ScanCursor from, Duration timeout) {
    ScanCursor position = chunks.live(domain, from);
    long index = position.index();
    ChunkId chunk = ChunkId.of(position.chunk(), domain);
    return client
        .replicasOf(chunk, timeout)
        .thenCompose(
            found ->
                RequestSender.all(
                    newestReplicaSet(found).stream()
                        .map(replica -> isDamaged(replica, chunk, index, timeout))
                        .toList()))
        .thenCombine(
            client.health(timeout),
            (damaged, health) ->
                damaged.isEmpty() || damaged.contains(false) || !health.missingNodes().isEmpty()
                    ? Optional.empty()
                    : Optional.of(new ScanCursor(position.chunk(), index + 1)));
  }

  private static List<ReplicaId> newestReplicaSet(ChunkReplicas found) {
    return found.replicas().stream()
        .map(replica -> replica.state().list())
        .max(Comparator.naturalOrder())
        .map(ReplicaSetAt::replicas)
        .map(replicas -> List.copyOf(replicas.members()))
        .orElse(List.of());
  }

  private CompletionStage<Boolean> isDamaged(
      ReplicaId replica, ChunkId chunk, long index, Duration timeout) {
    return client
        .view
        .<ReplicaReader.Command, ReadReply>ask(
            replica.node(),
            ReplicaReader.NAME,
            replyTo ->
                new ReplicaReader.Read(
                    Optional.of(replica),
                    chunk,
                    Selection.ALL,
                    index,
                    index,
                    1,
                    LocalLog.MAX_READ_BYTES,
                    0,
                    0,
                    replyTo),
            timeout)
        .thenApply(reply -> reply.filter(it -> it.status() == ReadStatus.DAMAGED).isPresent());
  }
}
