package dev.ringo.metadata.raft;

import dev.ringo.metadata.image.VoterId;
import io.microraft.RaftEndpoint;
import java.util.Collection;
import java.util.List;

/** A voter id as MicroRaft needs it. */
record VoterEndpoint(VoterId voter) implements RaftEndpoint {

  static VoterId idOf(RaftEndpoint endpoint) {
    return ((VoterEndpoint) endpoint).voter;
  }

  static List<VoterId> idsOf(Collection<RaftEndpoint> endpoints) {
    return endpoints.stream().map(VoterEndpoint::idOf).toList();
  }

  static List<RaftEndpoint> allOf(List<VoterId> voters) {
    return voters.stream().<RaftEndpoint>map(VoterEndpoint::new).toList();
  }

  @Override
  public Object getId() {
    return voter;
  }
}
