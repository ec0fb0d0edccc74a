/** The state that the replicas of a node share: what they publish, its limits and its health. */
package dev.ringo.replica.store;
