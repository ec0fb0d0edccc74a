package dev.ringo.metadata.raft;

import dev.ringo.format.CodecTag;
import dev.ringo.format.codec.BinaryCodec;
import dev.ringo.metadata.image.VoterId;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import java.util.List;
import java.util.Optional;

/** The wire format of MicroRaft's messages, which the library leaves to its users. */
final class RaftPackets {

  static final RaftModelFactory MODEL = new DefaultRaftModelFactory();
  static final String GROUP = "metadata";

  private static final BinaryCodec<Packet> CODEC = BinaryCodec.of(Packet.class);

  private record Packet(VoterId sender, int term, Body body) {}

  sealed interface Body {
    RaftMessage toRaft(RaftEndpoint sender, int term);
  }

  @CodecTag(0)
  record Append(
      int previousTerm,
      long previousIndex,
      long commitIndex,
      List<RaftEntry> entries,
      long query,
      long sequence)
      implements Body {
    @Override
    public RaftMessage toRaft(RaftEndpoint sender, int term) {
      return MODEL
          .createAppendEntriesRequestBuilder()
          .setGroupId(GROUP)
          .setSender(sender)
          .setTerm(term)
          .setPreviousLogTerm(previousTerm)
          .setPreviousLogIndex(previousIndex)
          .setCommitIndex(commitIndex)
          .setLogEntries(entries.stream().map(RaftEntry::toRaft).toList())
          .setQuerySequenceNumber(query)
          .setFlowControlSequenceNumber(sequence)
          .build();
    }
  }

  @CodecTag(1)
  record Appended(long lastIndex, long query, long sequence) implements Body {
    @Override
    public RaftMessage toRaft(RaftEndpoint sender, int term) {
      return MODEL
          .createAppendEntriesSuccessResponseBuilder()
          .setGroupId(GROUP)
          .setSender(sender)
          .setTerm(term)
          .setLastLogIndex(lastIndex)
          .setQuerySequenceNumber(query)
          .setFlowControlSequenceNumber(sequence)
          .build();
    }
  }

  @CodecTag(2)
  record AppendRejected(long expectedIndex, long query, long sequence) implements Body {
    @Override
    public RaftMessage toRaft(RaftEndpoint sender, int term) {
      return MODEL
          .createAppendEntriesFailureResponseBuilder()
          .setGroupId(GROUP)
          .setSender(sender)
          .setTerm(term)
          .setExpectedNextIndex(expectedIndex)
          .setQuerySequenceNumber(query)
          .setFlowControlSequenceNumber(sequence)
          .build();
    }
  }

  @CodecTag(3)
  record InstallSnapshot(
      RaftSnapshot snapshot,
      Optional<RaftSnapshot.Part> part,
      List<VoterId> sources,
      long query,
      long sequence)
      implements Body {
    @Override
    public RaftMessage toRaft(RaftEndpoint sender, int term) {
      return MODEL
          .createInstallSnapshotRequestBuilder()
          .setGroupId(GROUP)
          .setSender(sender)
          .setTerm(term)
          .setSenderLeader(true)
          .setSnapshotIndex(snapshot.index())
          .setSnapshotTerm(snapshot.term())
          .setTotalSnapshotChunkCount(snapshot.parts())
          .setGroupMembersView(snapshot.view())
          .setSnapshotChunk(part.map(RaftSnapshot.Part::toRaft).orElse(null))
          .setSnapshottedMembers(VoterEndpoint.allOf(sources))
          .setQuerySequenceNumber(query)
          .setFlowControlSequenceNumber(sequence)
          .build();
    }
  }

  @CodecTag(4)
  record RequestPart(long index, int part, long query, long sequence) implements Body {
    @Override
    public RaftMessage toRaft(RaftEndpoint sender, int term) {
      return MODEL
          .createInstallSnapshotResponseBuilder()
          .setGroupId(GROUP)
          .setSender(sender)
          .setTerm(term)
          .setSnapshotIndex(index)
          .setRequestedSnapshotChunkIndex(part)
          .setQuerySequenceNumber(query)
          .setFlowControlSequenceNumber(sequence)
          .build();
    }
  }

  @CodecTag(5)
  record RequestPreVote(int lastTerm, long lastIndex) implements Body {
    @Override
    public RaftMessage toRaft(RaftEndpoint sender, int term) {
      return MODEL
          .createPreVoteRequestBuilder()
          .setGroupId(GROUP)
          .setSender(sender)
          .setTerm(term)
          .setLastLogTerm(lastTerm)
          .setLastLogIndex(lastIndex)
          .build();
    }
  }

  @CodecTag(6)
  record PreVote(boolean isGranted) implements Body {
    @Override
    public RaftMessage toRaft(RaftEndpoint sender, int term) {
      return MODEL
          .createPreVoteResponseBuilder()
          .setGroupId(GROUP)
          .setSender(sender)
          .setTerm(term)
          .setGranted(isGranted)
          .build();
    }
  }

  @CodecTag(7)
  record RequestVote(int lastTerm, long lastIndex, boolean isSticky) implements Body {
    @Override
    public RaftMessage toRaft(RaftEndpoint sender, int term) {
      return MODEL
          .createVoteRequestBuilder()
          .setGroupId(GROUP)
          .setSender(sender)
          .setTerm(term)
          .setLastLogTerm(lastTerm)
          .setLastLogIndex(lastIndex)
          .setSticky(isSticky)
          .build();
    }
  }

  @CodecTag(8)
  record Vote(boolean isGranted) implements Body {
    @Override
    public RaftMessage toRaft(RaftEndpoint sender, int term) {
      return MODEL
          .createVoteResponseBuilder()
          .setGroupId(GROUP)
          .setSender(sender)
          .setTerm(term)
          .setGranted(isGranted)
          .build();
    }
  }

  @CodecTag(9)
  record TimeoutNow(int lastTerm, long lastIndex) implements Body {
    @Override
    public RaftMessage toRaft(RaftEndpoint sender, int term) {
      return MODEL
          .createTriggerLeaderElectionRequestBuilder()
          .setGroupId(GROUP)
          .setSender(sender)
          .setTerm(term)
          .setLastLogTerm(lastTerm)
          .setLastLogIndex(lastIndex)
          .build();
    }
  }

  private RaftPackets() {}

  static byte[] encode(RaftMessage message) {
    return CODEC.encode(
        new Packet(VoterEndpoint.idOf(message.getSender()), message.getTerm(), bodyOf(message)));
  }

  static RaftMessage decode(byte[] bytes) {
    Packet packet = CODEC.read(bytes);
    return packet.body().toRaft(new VoterEndpoint(packet.sender()), packet.term());
  }

  private static Body bodyOf(RaftMessage message) {
    if (message instanceof AppendEntriesRequest it) {
      return new Append(
          it.getPreviousLogTerm(),
          it.getPreviousLogIndex(),
          it.getCommitIndex(),
          it.getLogEntries().stream().map(RaftEntry::of).toList(),
          it.getQuerySequenceNumber(),
          it.getFlowControlSequenceNumber());
    } else if (message instanceof AppendEntriesSuccessResponse it) {
      return new Appended(
          it.getLastLogIndex(), it.getQuerySequenceNumber(), it.getFlowControlSequenceNumber());
    } else if (message instanceof AppendEntriesFailureResponse it) {
      return new AppendRejected(
          it.getExpectedNextIndex(),
          it.getQuerySequenceNumber(),
          it.getFlowControlSequenceNumber());
    } else if (message instanceof InstallSnapshotRequest it) {
      return new InstallSnapshot(
          RaftSnapshot.of(
              it.getSnapshotIndex(),
              it.getSnapshotTerm(),
              it.getTotalSnapshotChunkCount(),
              it.getGroupMembersView()),
          Optional.ofNullable(it.getSnapshotChunk()).map(RaftSnapshot.Part::of),
          VoterEndpoint.idsOf(it.getSnapshottedMembers()),
          it.getQuerySequenceNumber(),
          it.getFlowControlSequenceNumber());
    } else if (message instanceof InstallSnapshotResponse it) {
      return new RequestPart(
          it.getSnapshotIndex(),
          it.getRequestedSnapshotChunkIndex(),
          it.getQuerySequenceNumber(),
          it.getFlowControlSequenceNumber());
    } else if (message instanceof PreVoteRequest it) {
      return new RequestPreVote(it.getLastLogTerm(), it.getLastLogIndex());
    } else if (message instanceof PreVoteResponse it) {
      return new PreVote(it.isGranted());
    } else if (message instanceof VoteRequest it) {
      return new RequestVote(it.getLastLogTerm(), it.getLastLogIndex(), it.isSticky());
    } else if (message instanceof VoteResponse it) {
      return new Vote(it.isGranted());
    } else if (message instanceof TriggerLeaderElectionRequest it) {
      return new TimeoutNow(it.getLastLogTerm(), it.getLastLogIndex());
    }
    throw new IllegalArgumentException("no wire format for " + message);
  }
}
