package dev.ringo.metadata.raft;

import dev.ringo.metadata.image.VoterId;
import io.microraft.RaftEndpoint;
import io.microraft.model.log.RaftGroupMembersView;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * A Raft configuration.
 *
 * @param learners those that are catching up in order to become voters
 */
public record VoterSet(List<VoterId> voters, List<VoterId> learners) {

  static VoterSet of(Collection<RaftEndpoint> members, Collection<RaftEndpoint> voting) {
    return new VoterSet(
        VoterEndpoint.idsOf(voting),
        members.size() == voting.size()
            ? List.of()
            : VoterEndpoint.idsOf(members.stream().filter(it -> !voting.contains(it)).toList()));
  }

  public boolean contains(VoterId id) {
    return voters.contains(id) || learners.contains(id);
  }

  List<RaftEndpoint> members() {
    return VoterEndpoint.allOf(Stream.concat(voters.stream(), learners.stream()).toList());
  }

  RaftGroupMembersView toRaft(long index) {
    return RaftPackets.MODEL
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(index)
        .setMembers(members())
        .setVotingMembers(VoterEndpoint.allOf(voters))
        .build();
  }
}
