package dev.ringo.replica;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import dev.ringo.journal.FileJournal;
import java.nio.file.Path;

/**
 * The end of a node that cannot read its promises. It must not answer owners, and while it is a
 * member no chunk can be created or found to be missing. The other nodes go on without it.
 */
final class LostPromises {

  /** Failed reads after which the node ends, in half a minute. A disk may fail for a moment. */
  private static final int GIVES_UP_AFTER = 8;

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
  private boolean isEnding;

  void onUnreadable(ActorSystem<?> system, Throwable failure) {
    failures += PromiseLedger.isLost(failure) ? GIVES_UP_AFTER : 1;
    if (isEnding || failures < GIVES_UP_AFTER) {
      return;
    }
    isEnding = true;
    Path file = FileJournal.directory(system).resolve(PromiseLedger.ID);
    Reason reason = new Reason(file, failure.toString());
    system.log().error("This node is shutting down: {}", reason);
    CoordinatedShutdown.get(system).runAll(reason);
  }
}
