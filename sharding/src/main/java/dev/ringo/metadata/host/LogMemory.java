package dev.ringo.metadata.host;

import akka.actor.setup.Setup;
import dev.ringo.metadata.storage.MemoryLogStorage;

/**
 * The metadata log of a member without a disk. If a process gives the same one to its next actor
 * system, the node keeps its vote and its copy.
 */
public final class LogMemory extends Setup {
  final MemoryLogStorage committed = new MemoryLogStorage();
  final MemoryLogStorage votes = new MemoryLogStorage();
}
