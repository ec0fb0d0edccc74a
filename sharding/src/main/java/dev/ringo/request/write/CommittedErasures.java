package dev.ringo.request.write;

import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.ErasuresImage;
import dev.ringo.model.ReadException;
import dev.ringo.request.Refusals;
import dev.ringo.retention.Decision;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Reads the erasures in the metadata log, which a write must not undo. */
public final class CommittedErasures {
  private CommittedErasures() {}

  /**
   * Returns all erasures that were committed before the call, or fails with a {@link
   * ReadException}.
   */
  public static CompletionStage<ErasuresImage> read(MetadataLog log, Duration timeout) {
    return log.sync(timeout)
        .thenApply(
            isCurrent -> {
              if (!isCurrent) {
                throw new ReadException(Refusals.of(Decision.UNAVAILABLE));
              }
              return log.image().erasures();
            });
  }
}
