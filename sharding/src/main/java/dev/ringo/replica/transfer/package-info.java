/** Copies closed chunks between nodes. */
package dev.ringo.replica.transfer;
