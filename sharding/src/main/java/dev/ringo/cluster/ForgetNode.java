package dev.ringo.cluster;

import dev.ringo.ring.NodeId;
import dev.ringo.rpc.ControlMessage;

/** Tells a store's {@link VotedDowning#VOTER} that an operator has declared a node lost. */
public record ForgetNode(NodeId node) implements ControlMessage {}
