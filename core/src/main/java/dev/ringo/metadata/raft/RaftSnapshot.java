package dev.ringo.metadata.raft;

import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import java.util.List;

/**
 * Describes a snapshot of the Raft log up to an index.
 *
 * @param votersIndex the index of the entry that established the voters
 */
record RaftSnapshot(long index, int term, int parts, VoterSet voters, long votersIndex) {

  record Part(RaftSnapshot snapshot, int number, byte[] bytes) {

    static Part of(SnapshotChunk chunk) {
      return new Part(
          RaftSnapshot.of(
              chunk.getIndex(),
              chunk.getTerm(),
              chunk.getSnapshotChunkCount(),
              chunk.getGroupMembersView()),
          chunk.getSnapshotChunkIndex(),
          (byte[]) chunk.getOperation());
    }

    SnapshotChunk toRaft() {
      return RaftPackets.MODEL
          .createSnapshotChunkBuilder()
          .setIndex(snapshot.index)
          .setTerm(snapshot.term)
          .setSnapshotChunkCount(snapshot.parts)
          .setGroupMembersView(snapshot.view())
          .setSnapshotChunkIndex(number)
          .setOperation(bytes)
          .build();
    }
  }

  static RaftSnapshot of(long index, int term, int parts, RaftGroupMembersView view) {
    return new RaftSnapshot(
        index,
        term,
        parts,
        VoterSet.of(view.getMembers(), view.getVotingMembers()),
        view.getLogIndex());
  }

  RaftGroupMembersView view() {
    return voters.toRaft(votersIndex);
  }

  SnapshotEntry toRaft(List<Part> all) {
    return RaftPackets.MODEL
        .createSnapshotEntryBuilder()
        .setIndex(index)
        .setTerm(term)
        .setGroupMembersView(view())
        .setSnapshotChunks(all.stream().map(Part::toRaft).toList())
        .build();
  }
}
