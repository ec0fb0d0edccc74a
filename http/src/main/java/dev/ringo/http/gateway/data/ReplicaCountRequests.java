package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.client.RingoClient;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Timeouts;
import dev.ringo.model.Failure;
import dev.ringo.model.ReplicaCountResult;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Handles requests that read and change the replica count of a domain or table. */
public record ReplicaCountRequests(RingoClient client) {

  public Operation of(Call call) {
    Optional<DomainName> name =
        call.name("domain", call.path().substring(Call.REPLICA_COUNT.length() + 1));
    if (name.isEmpty()) {
      return Operation.reply(Replies.INVALID_REQUEST);
    }
    Duration timeout = call.timeout(Timeouts::create);
    if (call.isGet()) {
      return () -> client.replicaCount(name.get(), timeout).thenApply(ReplicaCountRequests::reply);
    }
    call.parameters().allowOnly(List.of("replicas", "timeout"));
    OptionalInt count = call.parameters().replicasOfTable();
    if (count.isEmpty()) {
      return Operation.reply(
          ErrorCode.BAD_PARAMETER.reply("The parameter 'replicas' is required."));
    }
    return () ->
        client
            .setReplicaCount(name.get(), count.getAsInt(), timeout)
            .thenApply(ReplicaCountRequests::reply);
  }

  private static HttpResponse reply(ReplicaCountResult result) {
    if (result instanceof ReplicaCountResult.CountFailed failed) {
      HttpResponse reply = Failures.coded(failed.failure());
      return failed.failure().reason() == Failure.Reason.TIMEOUT ? Replies.unknown(reply) : reply;
    }
    return Replies.ok(TableReplies.replicas(((ReplicaCountResult.Count) result).replicas()));
  }
}
