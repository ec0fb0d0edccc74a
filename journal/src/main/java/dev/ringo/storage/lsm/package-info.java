/** A log-structured merge index over the keys of all closed replicas of a node. */
package dev.ringo.storage.lsm;
