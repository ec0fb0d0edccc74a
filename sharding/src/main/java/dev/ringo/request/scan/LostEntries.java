package dev.ringo.request.scan;

import dev.ringo.metadata.ChunkStates;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.model.ScanCursor;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.ReplicaId;
import dev.ringo.request.KnownChunks;
import dev.ringo.request.RequestSender;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.LocalLog;
import dev.ringo.storage.log.Selection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Detects entries that are permanently unreadable because they are corrupt on every replica. */
public record LostEntries(NodeRpc rpc, KnownChunks chunks, ChunkStates states) {

  /**
   * Returns the position after the first entry of a scan if this entry is lost; empty if a replica
   * does not respond.
   */
  public CompletionStage<Optional<ScanCursor>> positionAfter(
      DomainName domain, ScanCursor from, Duration timeout) {
    ScanCursor position = chunks.live(domain, from);
    long index = position.index();
    ChunkId chunk = ChunkId.of(position.chunk(), domain);
    List<ReplicaId> replicas = states.find(chunk).map(ChunkState::replicas).orElse(List.of());
    return RequestSender.all(
            replicas.stream().map(replica -> isDamaged(replica, chunk, index, timeout)).toList())
        .thenApply(
            damaged ->
                damaged.isEmpty() || damaged.contains(false)
                    ? Optional.empty()
                    : Optional.of(new ScanCursor(position.chunk(), index + 1)));
  }

  private CompletionStage<Boolean> isDamaged(
      ReplicaId replica, ChunkId chunk, long index, Duration timeout) {
    return rpc.<ReplicaReader.Command, ReadReply>ask(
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
        .thenApply(
            reply ->
                reply
                    .filter(
                        it -> it.status() == ReadStatus.DAMAGED || it.status() == ReadStatus.LOST)
                    .isPresent());
  }
}
