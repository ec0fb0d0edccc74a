package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.HttpResponse;
import akka.util.ByteString;
import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Parameters;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.http.exchange.Timeouts;
import dev.ringo.maintenance.proof.Proofs;
import dev.ringo.model.ReadException;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The requests for proofs of the contents of a domain. */
public record ProofRequests(Proofs proofs, ByteBudget replies) {

  private static final String NUMBER = "a number from an earlier proof";

  public Operation of(Call call) {
    String[] parts = call.partsAfter(Call.PROOFS + "/");
    Optional<DomainName> domain = call.name("domain", parts[0]);
    Duration timeout = call.timeout(Timeouts::get);
    if (domain.isEmpty()) {
      return Operation.reply(Replies.INVALID_REQUEST);
    } else if (parts.length > 1) {
      return ofKey(call, domain.get(), parts[1], timeout);
    }
    Optional<Long> chunk = number(call.parameters(), "chunk");
    Optional<Long> entries = number(call.parameters(), "entries");
    return () -> {
      return reply(
          (entries.isEmpty()
                  ? proofs.now(domain.get(), timeout)
                  : proofs.since(domain.get(), chunk.orElse(0L), entries.get(), timeout))
              .thenApply(proof -> new Proofs.Result<>(List.of(proof), List.of())));
    };
  }

  private Operation ofKey(Call call, DomainName domain, String part, Duration timeout) {
    Optional<byte[]> key = call.key(part).filter(bytes -> bytes.length > 0);
    return key.isEmpty()
        ? Operation.reply(Replies.INVALID_REQUEST)
        : () -> reply(proofs.ofKey(domain, key.get(), timeout));
  }

  private static Optional<Long> number(Parameters parameters, String name) {
    return parameters.read(name, parameters.latin1(name), Parameters::version, NUMBER);
  }

  private CompletionStage<HttpResponse> reply(CompletionStage<? extends Proofs.Result<?>> proofs) {
    return proofs
        .thenApply(this::lines)
        .exceptionally(failed -> Failures.coded(ReadException.failureOf(failed)));
  }

  private HttpResponse lines(Proofs.Result<?> result) {
    List<Object> objects = new ArrayList<>(result.proofs());
    result.gaps().forEach(reason -> objects.add(Map.of("incomplete", reason)));
    ByteString lines = Replies.linesOf(objects.stream());
    return result.proofs().isEmpty()
        ? ErrorCode.NO_SUCH_KEY.reply("The key has no values.")
        : StreamedReply.inMemory(Replies.JSON_LINES, lines, lines.size(), replies);
  }
}
