/**
 * Cluster membership: the local view, failure detection and downing. The rules are in {@link
 * dev.ringo.membership}.
 */
package dev.ringo.cluster;
