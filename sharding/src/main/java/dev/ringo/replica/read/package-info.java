/** Serves reads from a node's replicas, without their actors. */
package dev.ringo.replica.read;
