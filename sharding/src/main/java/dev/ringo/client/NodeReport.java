package dev.ringo.client;

import dev.ringo.ring.NodeName;
import java.util.Optional;

/**
 * The report of a node about itself.
 *
 * @param report empty if the node did not respond in time
 */
public record NodeReport<T>(NodeName node, Optional<T> report) {}
