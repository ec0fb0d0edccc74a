package dev.ringo.cluster;

import dev.ringo.ring.NodeId;
import dev.ringo.rpc.ControlMessage;

/** The message to the {@link VotedDowning#VOTER} of a store that an operator gave a node up. */
public record GivenUp(NodeId node) implements ControlMessage {}
