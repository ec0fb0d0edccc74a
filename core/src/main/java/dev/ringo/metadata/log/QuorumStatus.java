package dev.ringo.metadata.log;

import dev.ringo.metadata.image.VoterId;
import dev.ringo.metadata.raft.VoterSet;

/**
 * The state of the log as its leader reports it.
 *
 * @param end the last committed position. A member's lag is the difference of the offsets
 */
public record QuorumStatus(VoterId leader, VoterSet voters, MetadataPosition end) {}
