package dev.ringo.model;

import java.util.List;

/**
 * The progress of a node that leaves the cluster.
 *
 * @param leaving whether the node was asked to leave, and has not given up
 * @param replicas number of replicas on the node, and of owners without a replica; a leaving node
 *     hands them over
 * @param waitingFor names of some of these
 */
public record LeaveStatus(boolean leaving, int replicas, List<String> waitingFor) {}
