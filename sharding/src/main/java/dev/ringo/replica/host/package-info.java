/** The life cycle of a node's replicas: creation, activation, passivation and removal. */
package dev.ringo.replica.host;
