package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import dev.ringo.client.RingoClient;
import dev.ringo.format.EntryId;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Parameters;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.Timeouts;
import dev.ringo.http.reply.ErasureLine;
import dev.ringo.model.EraseResult;
import dev.ringo.model.EraseResult.Erased;
import dev.ringo.model.EraseResult.NotErased;
import dev.ringo.model.ErasureReport;
import dev.ringo.model.ReadException;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The requests that erase keys and versions of domains, and list the erasures. */
public record ErasureRequests(RingoClient client) {

  private static final String VERSION = "version";

  /** Refuses a deletion that may be meant for fewer values than it would remove. */
  static void checkScope(Call call) {
    Parameters parameters = call.parameters();
    if (parameters.flag(VERSION) != (call.route() == Route.VERSIONS) || parameters.flag("latest")) {
      parameters.refuse(
          ErrorCode.BAD_PARAMETER,
          "To erase one version, use DELETE " + Route.VERSIONS.path() + "?version=<id>.");
    }
    parameters.allowOnly(
        call.route() == Route.VERSIONS ? List.of(VERSION, "timeout") : List.of("timeout"));
  }

  Operation erase(Call call, DomainName domain, byte[] key) {
    Duration timeout = call.timeout(Timeouts::get);
    if (call.route() == Route.VERSIONS) {
      Optional<EntryId> version = call.parameters().entryId(VERSION);
      return () ->
          client
              .eraseVersion(domain, key, version.orElseThrow(), timeout)
              .thenApply(ErasureRequests::erased);
    }
    return () -> client.erase(domain, key, timeout).thenApply(ErasureRequests::erased);
  }

  /** Returns the reply to an erasure: 202 if some nodes have not completed it. */
  private static HttpResponse erased(EraseResult result) {
    if (result instanceof NotErased not) {
      return Failures.coded(not.failure());
    }
    Erased erased = (Erased) result;
    ErasureReport report = erased.report();
    boolean isComplete = report.working().isEmpty() && report.unreachable().isEmpty();
    return Replies.json(
        isComplete ? StatusCodes.OK : StatusCodes.ACCEPTED, lineOf(report, Optional.of(erased)));
  }

  private static ErasureLine lineOf(ErasureReport report, Optional<Erased> result) {
    return new ErasureLine(
        result.map(Erased::values),
        result.map(Erased::isCountExact),
        report.id(),
        report.domain().toString(),
        PercentEncoding.encode(report.domain().baseName().bytes()),
        report.time().toString(),
        report.upTo().toString(),
        report.done(),
        report.working(),
        report.unreachable(),
        report.version().map(EntryId::toString),
        result.map(Erased::needsBackupSync));
  }

  /** Lists the erasures. The last line has the cluster's time before the read. */
  public Operation list(Call call, Supplier<Instant> clock) {
    Duration timeout = call.timeout(Timeouts::get);
    Instant start = clock.get().truncatedTo(ChronoUnit.SECONDS);
    return () ->
        client
            .erasures(timeout)
            .thenApply(
                all ->
                    Replies.list(
                        all.stream().map(it -> lineOf(it, Optional.empty())),
                        "erasures",
                        "time",
                        start.toString()))
            .exceptionally(failed -> Failures.coded(ReadException.failureOf(failed)));
  }
}
