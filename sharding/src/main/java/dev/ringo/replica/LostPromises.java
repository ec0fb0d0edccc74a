package dev.ringo.replica;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import dev.ringo.journal.FileJournal;
import java.nio.file.Path;

/**
 * Shuts down a node that cannot read its reservations and epoch grants. It must not reply to
 * owners, and while it is a member no chunk can be created or declared missing. The other nodes
 * continue without it.
 */
final class LostPromises {

  /**
   * Failed reads, about half a minute's worth, before the node shuts down. Disk errors may be
   * transient.
   */
  private static final int MAX_FAILURES = 8;

  record Reason(Path file, String failure) implements CoordinatedShutdown.Reason {

    @Override
    public String toString() {
      return file
          + " cannot be read, and this node must not participate without its epoch grants: "
          + failure
          + ". Keep its directory until all chunks are fully replicated, and start the node"
          + " with an empty one: it will catch up from the other nodes";
    }
  }

  private int failures;
  private boolean isShuttingDown;

  void onUnreadable(ActorSystem<?> system, Throwable failure) {
    failures += PromiseLedger.isLost(failure) ? MAX_FAILURES : 1;
    if (isShuttingDown || failures < MAX_FAILURES) {
      return;
    }
    isShuttingDown = true;
    Path file = FileJournal.directory(system).resolve(PromiseLedger.ID);
    Reason reason = new Reason(file, failure.toString());
    system.log().error("This node is shutting down: {}", reason);
    CoordinatedShutdown.get(system).runAll(reason);
  }
}
