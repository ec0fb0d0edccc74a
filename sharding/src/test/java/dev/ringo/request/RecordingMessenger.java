package dev.ringo.request;

import akka.actor.typed.ActorRef;
import dev.ringo.cluster.Membership;
import dev.ringo.replica.read.OwnedReadRequest;
import dev.ringo.replica.read.OwnerMessage.Request;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import dev.ringo.rpc.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A messenger that records sent messages and runs completions immediately. */
public final class RecordingMessenger implements Messenger {

  public boolean isOffline;

  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Duration retryAfter;
  public final Set<NodeId> members;
  public final Set<NodeId> demoted = new HashSet<>();

  /** Messages to owners. */
  public final List<Request> toOwners = new ArrayList<>();

  /** Messages to replicas, and the nodes that got them. */
  public final List<ReplicaReader.Command> toReplicas = new ArrayList<>();

  public final List<NodeId> nodes = new ArrayList<>();
  public final List<OwnedReadRequest> toOwnersNodes = new ArrayList<>();

  /** The names of deleted domains and tables. */
  public final Set<DomainName> deleted = new HashSet<>();

  public RecordingMessenger(Duration retryAfter, NodeId... members) {
    this.retryAfter = retryAfter;
    this.members = new HashSet<>(List.of(members));
  }

  @Override
  public void toOwner(Request request) {
    toOwners.add(request);
  }

  @Override
  public void toReplicas(NodeId node, ReplicaReader.Command command) {
    nodes.add(node);
    toReplicas.add(command);
  }

  @Override
  public void toOwnersNode(OwnedReadRequest read) {
    toOwnersNodes.add(read);
  }

  @Override
  public <T extends Reply> ActorRef<T> replyTo() {
    return null;
  }

  @Override
  public Membership membership() {
    Map<NodeId, String> hosts = new HashMap<>();
    members.forEach(node -> hosts.put(node, "host"));
    return new Membership(
        Ring.ofProfiles(Ring.of(hosts, 8).profiles(), demoted, Set.of(), 8),
        Map.of(),
        hosts,
        Map.of(),
        Set.of(),
        members,
        true);
  }

  @Override
  public boolean isOffline(ChunkId chunk) {
    return isOffline;
  }

  @Override
  public List<String> missing() {
    return List.of();
  }

  @Override
  public boolean isDeleted(DomainName kept) {
    return deleted.contains(kept);
  }

  @Override
  public RequestSettings settings() {
    return new RequestSettings(SECOND, SECOND, retryAfter, 1000, 1000, 10);
  }

  @Override
  public void complete(Runnable completion) {
    completion.run();
  }
}
