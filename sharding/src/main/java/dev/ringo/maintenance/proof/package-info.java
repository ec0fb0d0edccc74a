/** The actors that record Merkle roots and build proofs. */
package dev.ringo.maintenance.proof;
