/** The commands that request proofs, and that check them without the cluster. */
package dev.ringo.node.cli.proof;
