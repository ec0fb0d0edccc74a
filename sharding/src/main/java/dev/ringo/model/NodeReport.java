package dev.ringo.model;

import dev.ringo.ring.NodeName;
import java.util.Optional;

/**
 * A node's report on its own state.
 *
 * @param report empty if the node did not respond in time
 */
public record NodeReport<T>(NodeName node, Optional<T> report) {}
