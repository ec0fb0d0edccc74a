package dev.ringo.maintenance;

import dev.ringo.job.Job;
import dev.ringo.model.ReadException;
import java.util.concurrent.CompletionException;

/** A job that sends requests. An item is blocked, and has not failed, while they go unanswered. */
public interface RequestingJob<K> extends Job<K> {

  @Override
  default boolean isBlockedBy(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof ReadException request
        && switch (request.failure().reason()) {
          case BUSY, TIMEOUT, UNAVAILABLE, INCOMPLETE, NO_NODES -> true;
          default -> false;
        };
  }
}
