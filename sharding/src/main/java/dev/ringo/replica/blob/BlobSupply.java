package dev.ringo.replica.blob;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.format.BlobRef;
import dev.ringo.metadata.ChunkStates;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.blob.SpooledBlob;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Repairs a blob from a copy that an operator has uploaded. Its entry does not change, so the value
 * keeps its id, its place among the key's versions, and its locks. Thread-safe.
 *
 * <p>If a coded chunk has too few replicas for k fragments, each of them stores the whole blob. New
 * replicas compute their fragments from that.
 */
public record BlobSupply(ClusterView view, NodeRpc rpc, ChunkStates states) {

  /**
   * Completes with whether the chunk has reachable in-sync replicas, and all have stored the blob.
   *
   * @param copy a blob on this node, {@linkplain SpooledBlob#renamedTo renamed} to the lost one
   */
  public CompletionStage<Boolean> supply(ChunkId chunk, SpooledBlob copy, Duration timeout) {
    Optional<ChunkState> state = states.find(chunk);
    List<ReplicaId> replicas =
        state.map(ChunkState::inSync).orElse(List.of()).stream()
            .filter(it -> view.membership().reaches(it.storeId()))
            .toList();
    boolean isDecodable = state.filter(it -> it.copies(replicas) > 0).isPresent();
    Duration step = timeout.dividedBy(2);
    return replicas.stream()
        .map(
            replica ->
                repair(replica.node(), chunk, copy.value(), step)
                    .thenCompose(
                        isSound ->
                            isSound && isDecodable
                                ? completedFuture(true)
                                : storeWhole(replica.node(), chunk, copy.value(), step)))
        .reduce((one, other) -> one.thenCombine(other, Boolean::logicalAnd))
        .orElse(completedFuture(false));
  }

  /** A repair asks all storage nodes for the blob, so it finds the copy on any of them. */
  private CompletionStage<Boolean> repair(
      NodeId node, ChunkId chunk, BlobRef blob, Duration timeout) {
    return rpc.<BlobHost.Command, BlobHost.Checked>ask(
            node, BlobHost.NAME, replyTo -> new BlobHost.Check(chunk, blob, replyTo), timeout)
        .thenApply(reply -> reply.filter(it -> it.state().isSound()).isPresent());
  }

  private CompletionStage<Boolean> storeWhole(
      NodeId node, ChunkId chunk, BlobRef blob, Duration timeout) {
    List<NodeId> self = view.ownNode().stream().toList();
    return rpc.<BlobHost.Command, BlobHost.Pulled>ask(
            node,
            BlobHost.NAME,
            replyTo -> new BlobHost.Pull(chunk, List.of(), blob, self, true, true, replyTo),
            timeout)
        .thenApply(
            reply -> reply.filter(it -> it.outcome() == BlobHost.Outcome.COMPLETE).isPresent());
  }
}
