package dev.ringo.metadata.raft;

import dev.ringo.metadata.image.VoterId;
import io.microraft.RaftEndpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/** A voter id as MicroRaft needs it. */
record VoterEndpoint(VoterId voter) implements RaftEndpoint {

  static VoterId idOf(RaftEndpoint endpoint) {
    return ((VoterEndpoint) endpoint).voter;
  }

  static List<VoterId> idsOf(Collection<RaftEndpoint> endpoints) {
    List<VoterId> ids = new ArrayList<>(endpoints.size());
    endpoints.forEach(endpoint -> ids.add(idOf(endpoint)));
    return Collections.unmodifiableList(ids);
  }

  static List<RaftEndpoint> allOf(List<VoterId> voters) {
    return voters.stream().<RaftEndpoint>map(VoterEndpoint::new).toList();
  }

  @Override
  public Object getId() {
    return voter;
  }
}
