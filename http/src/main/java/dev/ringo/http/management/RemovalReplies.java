package dev.ringo.http.management;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.client.RingoClient;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.Replies;
import dev.ringo.metadata.clock.ClockStatus;
import dev.ringo.model.Failure;
import dev.ringo.model.RemovalStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Reports whether the cluster trusts its clocks and may remove data. */
record RemovalReplies(RingoClient client) {

  private static final HttpResponse NO_TIME =
      ErrorCode.UNAVAILABLE.reply("A majority of the nodes must report their time. Try again.");

  /** Returns the fields for the health reply, which are present only if there is a problem. */
  Map<String, Object> healthFields() {
    RemovalStatus status = client.removalStatus();
    Map<String, Object> fields = new LinkedHashMap<>();
    status.pause().ifPresent(reason -> fields.put("removal_paused", reason));
    status
        .clock()
        .flatMap(ClockStatus::delayReason)
        .ifPresent(reason -> fields.put("removal_delayed", reason));

    return fields;
  }

  HttpResponse clock() {
    return client
        .removalStatus()
        .clock()
        .map(
            clock ->
                Replies.ok(
                    Replies.object(
                        "time", clock.time().toString(),
                        "expected", clock.expected().toString(),
                        "trusted", clock.trusted(),
                        "delay_seconds", clock.delay().toSeconds())))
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
