package dev.ringo.http.gateway.data;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Timeouts;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.model.FailedResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.ReadException;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanResult;
import dev.ringo.model.Value.BlobLocation;
import dev.ringo.replica.blob.BlobSupply;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.SpooledBlob;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Repairs the large value of the entry at a position, from the request's body. */
record RepairRequests(GatewayContext context, Uploads uploads) {

  private static final HttpResponse OTHER_CONTENT =
      ErrorCode.BAD_PARAMETER.reply("The entry at this position has no such large value.");

  private static final HttpResponse NOT_STORED =
      ErrorCode.UNAVAILABLE.reply("Not all replicas could store the value: see 'ringo status'.");

  Operation of(Call call) {
    Optional<DomainName> domain = call.name("domain", call.partsAfter(Call.REPAIR + "/")[0]);
    if (domain.isEmpty()) {
      return Operation.reply(Replies.INVALID_REQUEST);
    }
    Scan scan = call.parameters().scan();
    Duration timeout = call.timeout(Timeouts::max);
    return (Operation.OnBody)
        () ->
            uploads.receive(
                call.request(),
                domain.get(),
                upload ->
                    upload
                        .file()
                        .map(copy -> repair(domain.get(), scan, copy, timeout))
                        .orElse(completedFuture(OTHER_CONTENT)));
  }

  private CompletionStage<HttpResponse> repair(
      DomainName domain, Scan scan, SpooledBlob copy, Duration timeout) {
    return context
        .client()
        .entries(domain, scan, 1, GetOptions.within(timeout).raw())
        .thenComposeAsync(
            result ->
                ((ScanResult.Page) FailedResult.orThrow(result))
                    .entries().stream()
                        .flatMap(entry -> entry.value().blobLocation().stream())
                        .filter(lost -> lost.value().hasSameContentAs(copy.value()))
                        .findFirst()
                        .map(lost -> supply(lost, copy.renamedTo(lost.value()), timeout))
                        .orElse(completedFuture(OTHER_CONTENT)),
            uploads.disk())
        .whenComplete((reply, failure) -> uploads.discard(copy))
        .exceptionally(failed -> Failures.coded(ReadException.failureOf(failed)));
  }

  private CompletionStage<HttpResponse> supply(
      BlobLocation lost, SpooledBlob copy, Duration timeout) {
    return new BlobSupply(context.view(), context.rpc(), context.catalog().states())
        .supply(lost.chunk(), copy, timeout)
        .whenComplete((isStored, failure) -> uploads.discard(copy))
        .thenApply(isStored -> isStored ? Replies.ok(Map.of("repaired", true)) : NOT_STORED);
  }
}
