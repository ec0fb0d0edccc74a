package dev.ringo.metadata.raft;

import dev.ringo.format.CodecTag;
import dev.ringo.metadata.image.VoterId;
import io.microraft.MembershipChangeMode;
import java.util.stream.Stream;

/**
 * One step from a {@link VoterSet} to the next (Ongaro, "Consensus: Bridging Theory and Practice",
 * 2014, chapter 4).
 */
public record VoterChange(Kind kind, VoterId voter) {

  /** What happens to the voter. */
  public enum Kind {
    @CodecTag(0)
    ADD_LEARNER(MembershipChangeMode.ADD_LEARNER),
    @CodecTag(1)
    PROMOTE(MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER),
    @CodecTag(2)
    REMOVE(MembershipChangeMode.REMOVE_MEMBER);

    final MembershipChangeMode mode;

    Kind(MembershipChangeMode mode) {
      this.mode = mode;
    }

    static Kind of(MembershipChangeMode mode) {
      return Stream.of(values()).filter(kind -> kind.mode == mode).findAny().orElseThrow();
    }
  }
}
