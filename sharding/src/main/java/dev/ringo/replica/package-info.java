/** The actor that stores one replica, and the inventory of a node's replicas. */
package dev.ringo.replica;
