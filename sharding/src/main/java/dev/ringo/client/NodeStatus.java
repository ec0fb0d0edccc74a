package dev.ringo.client;

import dev.ringo.ring.NodeName;
import dev.ringo.replica.ReplicaHost;
import java.util.Optional;

/**
 * A node as seen from this one.
 *
 * @param onRing whether the ring gives shards to the node; false while it joins or leaves
 * @param shards how many shards the node owns by the ring
 * @param share of the ring, 0 to 1, that belongs to the node's tokens
 * @param reachable whether the failure detector reaches the node
 * @param previous the node before it in the order of ids; the node itself if it is alone or not on
 *     the ring
 * @param version of the node's program, from {@code akka.cluster.app-version}
 * @param figures empty if the node did not answer in time
 */
public record NodeStatus(
    NodeName node,
    boolean onRing,
    int shards,
    double share,
    boolean reachable,
    NodeName previous,
    NodeName next,
    String version,
    Optional<ReplicaHost.Figures> figures) {}
