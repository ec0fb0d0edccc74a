/**
 * The replicas that a node stores: their persistent actors, life cycle, reads and blob transfers.
 */
package dev.ringo.replica;
