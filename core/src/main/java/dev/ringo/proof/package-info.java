/** Merkle proofs of inclusion and consistency, and their verification without a cluster. */
package dev.ringo.proof;
