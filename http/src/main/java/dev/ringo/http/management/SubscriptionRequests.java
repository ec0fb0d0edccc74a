package dev.ringo.http.management;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Parameters;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.Timeouts;
import dev.ringo.http.reply.SubscriptionsReply;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.model.Failure;
import dev.ringo.model.ReadException;
import dev.ringo.model.ScanCursor;
import dev.ringo.request.KnownChunks;
import dev.ringo.ring.DomainName;
import dev.ringo.subscription.Lag;
import dev.ringo.subscription.Lags;
import dev.ringo.subscription.Position;
import dev.ringo.subscription.Positions;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Handles the requests that list subscriptions, report their positions and remove them. */
public record SubscriptionRequests(Lags lags) {

  private static final int MAX_NAME_BYTES = 1024;
  private static final int PAGE_SIZE = 100;

  private static final HttpResponse TAKEN =
      ErrorCode.FORBIDDEN.reply(
          "Another token reports this subscription. Choose another name, or have it removed with"
              + " 'ringo subscriptions DOMAIN --remove NAME'.");

  /** The name of a subscription is also a key in the table of its offset, if it has one. */
  static boolean isVisible(Position position, Caller caller) {
    return caller.mayRead(position.domainName())
        && position.tableName().map(caller::mayRead).orElse(true);
  }

  public Operation of(Call call) {
    if (call.route() == Route.SUBSCRIPTIONS) {
      return list(call);
    }
    String[] parts = call.partsAfter(Call.SUBSCRIPTIONS + "/");
    Optional<DomainName> domain = call.name("domain", parts[0]);
    Optional<String> name =
        call.parameters()
            .read(
                "The name",
                Optional.of(parts[1]),
                part -> PercentEncoding.decode(part).flatMap(SubscriptionRequests::text),
                "UTF-8, and not empty");
    if (domain.isEmpty() || name.isEmpty()) {
      return Operation.reply(Replies.INVALID_REQUEST);
    }
    return call.is(HttpMethods.DELETE)
        ? remove(call, domain.get(), name.get())
        : report(call, domain.get(), name.get());
  }

  private static Optional<String> text(byte[] bytes) {
    return Optional.of(new String(bytes, UTF_8))
        .filter(it -> !it.isEmpty() && Arrays.equals(it.getBytes(UTF_8), bytes));
  }

  private Operation list(Call call) {
    Parameters parameters = call.parameters();
    parameters.allowOnly(List.of("domain", "after", "timeout"));
    Optional<DomainName> domain =
        parameters.latin1("domain").flatMap(it -> call.named("domain", it));
    String after =
        parameters
            .read(
                "after",
                text -> Optional.of(text).filter(it -> it.matches("[a-z0-9.]{1,100}")),
                "the field 'after' of a reply")
            .orElse("");
    Duration timeout = call.timeout(Timeouts::get);
    return () ->
        orError(
            lags.list(domain, after, it -> isVisible(it, call.caller()), PAGE_SIZE, timeout)
                .thenApply(page -> Replies.ok(replyOf(page))));
  }

  private static SubscriptionsReply replyOf(List<Lag> page) {
    return new SubscriptionsReply(
        page.stream().map(SubscriptionRequests::rowOf).toList(),
        page.stream().skip(PAGE_SIZE - 1).findAny().map(it -> Positions.keyOf(it.position())));
  }

  private static SubscriptionsReply.Row rowOf(Lag lag) {
    Position position = lag.position();
    return new SubscriptionsReply.Row(
        position.domainName().toString(),
        PercentEncoding.encode(position.domainName().bytes()),
        position.name(),
        position.tableName().map(DomainName::toString),
        position.next(),
        lag.state().label(),
        lag.entries(),
        lag.seconds(),
        lag.problem());
  }

  private Operation report(Call call, DomainName domain, String name) {
    Parameters parameters = call.parameters();
    parameters.allowOnly(List.of("next", "creation", "timeout"));
    Optional<ScanCursor> next =
        parameters.read("next", parameters.latin1("next"), ScanCursor::parse, "a cursor");
    Optional<Long> creation =
        parameters.read(
            "creation",
            text ->
                Optional.of(text)
                    .filter(it -> it.matches("\\p{XDigit}{1,16}"))
                    .map(HexFormat::fromHexDigitsToLong),
            "the domain's creation id");
    Duration timeout = call.timeout(Timeouts::put);
    if (next.isEmpty()) {
      return Operation.reply(ErrorCode.BAD_PARAMETER.reply("The parameter 'next' is required."));
    } else if (name.getBytes(UTF_8).length > MAX_NAME_BYTES) {
      return Operation.reply(
          ErrorCode.BAD_PARAMETER.reply("The name must be at most " + MAX_NAME_BYTES + " bytes."));
    }
    String cursor = next.get().toString();
    Caller caller = call.caller();
    boolean isAdmin = caller.may(Permission.ADMIN, Optional.of(domain));
    return () ->
        orError(
            creationOf(domain, creation, timeout)
                .thenApply(
                    id ->
                        new Position(
                            domain.latin1(),
                            name,
                            "",
                            id,
                            cursor,
                            Position.Filter.ALL,
                            caller.name()))
                .thenCompose(position -> lags.positions().report(position, isAdmin, timeout))
                .thenApply(isStored -> isStored ? Replies.ok(Map.of("next", cursor)) : TAKEN));
  }

  /** Returns the creation id of a domain, which must exist and have the expected one. */
  private CompletionStage<Long> creationOf(
      DomainName domain, Optional<Long> expected, Duration timeout) {
    return lags.catalog()
        .resolveName(domain, timeout)
        .thenApply(
            internalName -> {
              CatalogEntry found =
                  lags.catalog()
                      .find(ReadException.nameOrThrow(internalName))
                      .filter(it -> expected.orElse(it.creation()) == it.creation())
                      .orElseThrow(() -> new ReadException(Failure.NO_SUCH_DOMAIN));
              if (found.table()) {
                throw new ReadException(KnownChunks.IS_TABLE);
              }
              return found.creation();
            });
  }

  private Operation remove(Call call, DomainName domain, String name) {
    call.parameters().allowOnly(List.of("timeout"));
    Duration timeout = call.timeout(Timeouts::put);
    return () ->
        orError(
            lags.positions()
                .remove(domain, name, timeout)
                .thenApply(count -> Replies.ok(Map.of("removed", count))));
  }

  private static CompletionStage<HttpResponse> orError(CompletionStage<HttpResponse> reply) {
    return reply.exceptionally(thrown -> Failures.coded(ReadException.failureOf(thrown)));
  }
}
