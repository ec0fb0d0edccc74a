package dev.ringo.http.gateway;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.request.Deadlines;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The store's limits on reads in flight know no tokens. So only the token with most requests in
 * flight is told that the node is busy, and the reads of others are tried again for some seconds.
 */
final class BusyReads {

  private static final Set<String> BUSY = Set.of(ErrorCode.BUSY.code(), S3Error.SLOW_DOWN.code());
  private static final int MAX_ATTEMPTS = 100;
  private static final Duration BACKOFF = Duration.ofMillis(50);

  private BusyReads() {}

  static CompletionStage<HttpResponse> run(Operation read, PortHandler.Client client) {
    return run(read, client, MAX_ATTEMPTS);
  }

  private static CompletionStage<HttpResponse> run(
      Operation read, PortHandler.Client client, int attempts) {
    return read.execute()
        .thenCompose(
            reply ->
                attempts > 1 && isBusy(reply) && client.hasSmallerShare()
                    ? Deadlines.after(BACKOFF, () -> run(read, client, attempts - 1))
                    : CompletableFuture.completedFuture(reply));
  }

  private static boolean isBusy(HttpResponse reply) {
    return reply.status().isFailure()
        && reply.getAttribute(AccessRecord.ERROR).filter(BUSY::contains).isPresent();
  }
}
