package dev.ringo.client.internal;

import dev.ringo.replica.TableReadRequest;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.util.List;

/** Reads by any copy: first the one that answered last, then the others, then the owner's. */
final class AnyReadLane extends ReadLane {

  private long lastAsked;
  private int turn;
  private boolean wasOwner;

  AnyReadLane(DomainName table, ChunkId chunk, Messenger messenger) {
    super(table, chunk, messenger);
  }

  @Override
  protected void ask(long request, List<byte[]> keys) {
    if (request == lastAsked) {
      turn++;
    }
    lastAsked = request;
    List<NodeId> nodes = messenger().membership().nearest(chunk());
    int next = Math.floorMod(turn, nodes.size() + 1);
    wasOwner = next == nodes.size();
    if (wasOwner) {
      askOwner(request, keys);
    } else {
      messenger()
          .toCopies(
              nodes.get(next), TableReadRequest.now(request, chunk(), keys, messenger().replyTo()));
    }
  }

  @Override
  void onUnanswered() {
    turn++;
    if (wasOwner) {
      pause();
    }
  }
}
