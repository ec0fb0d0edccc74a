package dev.ringo.http.auth;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import dev.ringo.client.WriteResult;
import dev.ringo.client.WriteResult.Conflict;
import dev.ringo.client.WriteResult.NotWritten;
import dev.ringo.client.WriteResult.UnknownWrite;
import dev.ringo.http.exchange.Age;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Parameters;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.Timeouts;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The requests that create, list and revoke tokens. */
public record TokenRequests(Tokens tokens) {

  public Operation of(Call call) {
    if (!tokens.areEnabled()) {
      return Operation.reply(
          ErrorCode.INVALID.reply("Tokens are off on this node: see ringo.http.tokens."));
    }
    return call.route() == Route.TOKENS ? Operation.reply(list()) : named(call);
  }

  private Operation named(Call call) {
    String name = call.path().substring(Call.TOKENS.length() + 1);
    if (!Tokens.isName(name)) {
      return Operation.reply(
          ErrorCode.BAD_PARAMETER.reply(
              "A token name must be 1 to 64 letters, digits, hyphens or underscores."));
    }
    Duration timeout = call.timeout(Timeouts::get);
    return call.is(HttpMethods.POST)
        ? create(name, call.parameters(), timeout)
        : () -> tokens.revoke(name, timeout).thenApply(result -> revoked(name, result));
  }

  private HttpResponse list() {
    Collection<TokenHolder> all = new TreeMap<>(tokens.all()).values();
    return Replies.list(all.stream().map(one -> fields(one.name(), one.token())), "tokens");
  }

  private static Map<String, Object> fields(String name, Token token) {
    Map<String, Object> fields = Replies.object("name", name);
    token.rights().forEach((permission, names) -> fields.put(permission.word(), names));
    fields.put("created", Instant.ofEpochSecond(token.created()).toString());
    if (token.expires() > 0) {
      fields.put("expires", Instant.ofEpochSecond(token.expires()).toString());
    }
    if (token.requests() > 0) {
      fields.put("requests", token.requests());
    }
    if (token.bytes() > 0) {
      fields.put("bytes", token.bytes());
    }
    return fields;
  }

  private Operation create(String name, Parameters parameters, Duration timeout) {
    Map<Permission, List<String>> permissions = new EnumMap<>(Permission.class);
    for (Permission permission : Permission.values()) {
      parameters
          .read(
              permission.word(),
              TokenRequests::names,
              "a comma-separated list of percent-encoded names")
          .ifPresent(names -> permissions.put(permission, names));
    }
    long now = Instant.now().getEpochSecond();
    long age =
        parameters.read("expires", Age::parse, Age.FORMAT).map(Duration::toSeconds).orElse(0L);
    long requests = number(parameters, "requests");
    long bytes = number(parameters, "bytes");
    if (parameters.flag("s3") && !tokens.hasMasterKey()) {
      return Operation.reply(ErrorCode.INVALID.reply(MasterKey.MISSING));
    }
    String secret = Secret.of(name);
    Token token =
        new Token(Tokens.hash(secret), permissions, now, age == 0 ? 0 : now + age, requests, bytes);
    return tokens.all().size() >= Tokens.MAX_TOKENS
        ? Operation.reply(
            ErrorCode.FULL.reply("There are " + Tokens.MAX_TOKENS + " tokens: revoke some first."))
        : () ->
            tokens
                .create(name, token, timeout)
                .thenApply(result -> created(name, token, secret, result));
  }

  private static long number(Parameters parameters, String name) {
    return parameters
        .read(
            name,
            text -> Parameters.version(text).filter(number -> number > 0),
            "a positive integer (per second)")
        .orElse(0L);
  }

  /** Splits a list of names and prefixes at the commas. Returns empty if one is malformed. */
  private static Optional<List<String>> names(String text) {
    List<String> names = Arrays.asList(text.split(",", -1));
    return names.stream().allMatch(name -> NamePattern.parse(name).isPresent())
        ? Optional.of(names)
        : Optional.empty();
  }

  private HttpResponse created(String name, Token token, String secret, WriteResult result) {
    if (result instanceof Conflict) {
      return ErrorCode.TOKEN_EXISTS.reply(
          "A token named '" + name + "' already exists. Revoke it or choose another name.");
    }
    Map<String, Object> fields = new LinkedHashMap<>(Map.of("token", secret));
    fields.putAll(fields(name, token));
    tokens
        .secretAccessKey(token)
        .ifPresent(
            key -> fields.putAll(Replies.object("access_key_id", name, "secret_access_key", key)));
    return failure(name, result)
        .orElseGet(() -> Replies.json(StatusCodes.CREATED, fields).addHeader(Replies.NO_STORE));
  }

  private static HttpResponse revoked(String name, Optional<WriteResult> result) {
    return result
        .map(done -> failure(name, done).orElseGet(() -> Replies.ok(Map.of("revoked", name))))
        .orElseGet(() -> ErrorCode.NO_SUCH_TOKEN.reply("There is no token '" + name + "'."));
  }

  private static Optional<HttpResponse> failure(String name, WriteResult result) {
    if (result instanceof NotWritten not) {
      return Optional.of(Failures.coded(not.failure()));
    }
    return result instanceof UnknownWrite
        ? Optional.of(
            Replies.unknown(
                ErrorCode.OUTCOME_UNKNOWN.reply(
                    "The outcome is unknown: look for '" + name + "' in the list.")))
        : Optional.empty();
  }
}
