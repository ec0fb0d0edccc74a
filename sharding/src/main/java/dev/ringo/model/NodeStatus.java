package dev.ringo.model;

import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.ring.NodeName;
import java.util.Optional;

/**
 * A node as seen from this one.
 *
 * @param onRing whether the ring assigns shards to the node; false while it joins or leaves
 * @param shards how many shards the node owns according to the ring
 * @param share the fraction of the ring, 0 to 1, that belongs to the node's tokens
 * @param reachable whether the failure detector reaches the node
 * @param previous the node before it in the order of ids; the node itself if it is alone or not on
 *     the ring
 * @param version the node's software version, from {@code akka.cluster.app-version}
 * @param zone empty if the node has none, or the ring does not use it
 * @param stats the node's statistics; empty if it did not respond in time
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
    String zone,
    Optional<ReplicaHost.NodeStats> stats) {}
