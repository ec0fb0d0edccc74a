package dev.ringo.metadata.raft;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Withholds the acknowledgements of a leader's own term until a majority of the voters has sent
 * one.
 *
 * <p>MicroRaft 0.9 commits on exactly half of four or six voters. That quorum need not intersect a
 * majority of the configuration that an earlier leader appended but did not commit, so that leader
 * could be elected again and overwrite committed entries. Once a majority has an entry of the new
 * term, its log is too old for that.
 */
final class FirstCommitGate {

  private final Map<RaftEndpoint, RaftMessage> withheld = new LinkedHashMap<>();
  private int term;
  private boolean isOpen;

  boolean isOpenIn(int leadersTerm) {
    return isOpen && term == leadersTerm;
  }

  /** Takes a voter's acknowledgement, and returns those that the leader may now receive. */
  List<RaftMessage> pass(RaftMessage acknowledgement, int majority) {
    if (acknowledgement.getTerm() != term) {
      term = acknowledgement.getTerm();
      isOpen = false;
      withheld.clear();
    }
    if (isOpen) {
      return List.of(acknowledgement);
    }
    withheld.put(acknowledgement.getSender(), acknowledgement);
    isOpen = withheld.size() + 1 >= majority;
    return isOpen ? List.copyOf(withheld.values()) : List.of();
  }
}
