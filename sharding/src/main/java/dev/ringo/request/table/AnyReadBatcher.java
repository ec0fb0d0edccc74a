package dev.ringo.request.table;

import dev.ringo.cluster.Membership;
import dev.ringo.replica.read.TableReadRequest;
import dev.ringo.request.Messenger;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;

/**
 * Batches reads that any replica may serve. Tries the replica that last responded, then the others,
 * then the owner.
 */
final class AnyReadBatcher extends ReadBatcher {

  private long lastAsked;
  private int attempt;
  private boolean wasOwner;
  private boolean isResent;

  AnyReadBatcher(DomainName table, ChunkId chunk, Messenger messenger) {
    super(table, chunk, messenger);
  }

  /** A late batch is hedged once, and the first reply counts. */
  @Override
  protected Duration replyTimeout(Duration defaultTimeout) {
    return isResent ? defaultTimeout : FIRST_TIMEOUT;
  }

  @Override
  protected void ask(long request, List<byte[]> keys) {
    isResent = request == lastAsked;
    if (isResent) {
      attempt++;
    }
    lastAsked = request;
    Membership members = messenger().membership();
    List<NodeId> nodes = members.nearest(chunk()).stream().filter(members::isResponsive).toList();
    int next = Math.floorMod(attempt, nodes.size() + 1);
    wasOwner = next == nodes.size();
    if (wasOwner) {
      askOwner(request, keys);
    } else {
      messenger()
          .toReplicas(
              nodes.get(next), TableReadRequest.now(request, chunk(), keys, messenger().replyTo()));
    }
  }

  @Override
  void onUnavailable() {
    attempt++;
    if (wasOwner) {
      backOff();
    }
  }
}
