package dev.ringo.metadata.raft;

import dev.ringo.format.CodecTag;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;

/** An entry of the Raft log, as it is sent and stored. */
record RaftEntry(long index, int term, Operation operation) {

  sealed interface Operation {
    Object toRaft();
  }

  @CodecTag(0)
  record Data(byte[] bytes) implements Operation {
    @Override
    public Object toRaft() {
      return bytes;
    }
  }

  @CodecTag(1)
  record Reconfiguration(VoterChange change, VoterSet result) implements Operation {
    @Override
    public Object toRaft() {
      return RaftPackets.MODEL
          .createUpdateRaftGroupMembersOpBuilder()
          .setMode(change.kind().mode)
          .setEndpoint(new VoterEndpoint(change.voter()))
          .setMembers(result.members())
          .setVotingMembers(VoterEndpoint.allOf(result.voters()))
          .build();
    }
  }

  static RaftEntry of(LogEntry entry) {
    Operation operation =
        entry.getOperation() instanceof UpdateRaftGroupMembersOp op
            ? new Reconfiguration(
                new VoterChange(
                    VoterChange.Kind.of(op.getMode()), VoterEndpoint.idOf(op.getEndpoint())),
                VoterSet.of(op.getMembers(), op.getVotingMembers()))
            : new Data((byte[]) entry.getOperation());
    return new RaftEntry(entry.getIndex(), entry.getTerm(), operation);
  }

  LogEntry toRaft() {
    return RaftPackets.MODEL
        .createLogEntryBuilder()
        .setIndex(index)
        .setTerm(term)
        .setOperation(operation.toRaft())
        .build();
  }
}
