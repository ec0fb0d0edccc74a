package dev.ringo.http.management;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.client.RingoClient;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.reply.ClockReply;
import dev.ringo.model.Failure;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Reports whether the cluster trusts its clocks and may remove data. */
record RemovalReplies(RingoClient client) {

  private static final HttpResponse NO_TIME =
      ErrorCode.UNAVAILABLE.reply("A majority of the nodes must report their time. Try again.");

  HttpResponse clock() {
    return client
        .removalStatus()
        .clock()
        .map(
            clock ->
                Replies.ok(
                    new ClockReply(
                        clock.time().toString(),
                        clock.expected().toString(),
                        clock.trusted(),
                        clock.delay().toSeconds())))
        .orElse(NO_TIME);
  }

  CompletionStage<HttpResponse> confirmRecovery(Duration timeout) {
    return client
        .confirmRecovery(timeout)
        .thenApply(
            isConfirmed ->
                isConfirmed
                    ? Replies.ok(Map.of("confirmed", true))
                    : Failures.coded(Failure.NO_MAJORITY));
  }

  CompletionStage<HttpResponse> confirmTime() {
    return client.confirmTime().thenApply(isConfirmed -> isConfirmed ? clock() : NO_TIME);
  }
}
