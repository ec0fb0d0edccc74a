/** Maintains a node's key index over its closed replicas. */
package dev.ringo.replica.index;
