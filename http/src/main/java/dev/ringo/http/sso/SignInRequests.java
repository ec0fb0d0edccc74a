package dev.ringo.http.sso;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.http.javadsl.model.HttpResponse;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.Prompt;
import dev.ringo.http.auth.Roles;
import dev.ringo.http.auth.Session;
import dev.ringo.http.auth.WebIdentity;
import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.RequestId;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.signing.RequestHead;
import dev.ringo.throttle.RateLimit;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The console's sign-in, with the authorization code flow of OpenID Connect Core 1.0 and PKCE (RFC
 * 7636). The browser's tab keeps the sealed attempt, so any node can finish it, and no other tab.
 * The redirect URI is a setting, and never comes from a request.
 */
public final class SignInRequests {

  private static final int MAX_BODY_BYTES = 16 * 1024;
  private static final Duration ATTEMPT_LIFETIME = Duration.ofMinutes(10);
  private static final Duration SESSION_LIFETIME = Duration.ofHours(8);
  private static final int REDEMPTIONS_PER_SECOND = 5;
  private static final String PURPOSE = "sign-in";

  private final OidcSettings settings;
  private final Providers providers;
  private final Roles roles;
  private final Uploads uploads;

  /** Not those of the issuer, so that a flood of made-up codes does not hold up STS. */
  private final Workers redeemers = new Workers();

  /** Anybody can make this node ask the provider. */
  private final RateLimit redemptions =
      new RateLimit(REDEMPTIONS_PER_SECOND, Duration.ofSeconds(10));

  public SignInRequests(OidcSettings settings, Providers providers, Roles roles, Uploads uploads) {
    this.settings = settings;
    this.providers = providers;
    this.roles = roles;
    this.uploads = uploads;
  }

  public Operation of(Call call) {
    Optional<OidcSettings.Client> console = settings.console();
    if (call.isGet()) {
      return Operation.reply(
          Replies.ok(console.map(it -> Map.of("console", it.url().toString())).orElse(Map.of())));
    } else if (console.isEmpty()) {
      return Operation.reply(
          ErrorCode.INVALID.reply("Single sign-on is off: see ringo.http.oidc.console.client-id."));
    } else if (!call.parameters().flag("finish")) {
      boolean asksForAccount = call.parameters().flag("login");
      return () ->
          answer(call, providers.workersOfFirst(), () -> begin(console.get(), asksForAccount));
    }
    return (Operation.OnBody)
        () ->
            uploads.receive(
                call.request(),
                MAX_BODY_BYTES,
                body ->
                    answer(
                        call,
                        redeemers,
                        () -> finish(call, console.get(), new String(body.bytes(), UTF_8))));
  }

  private CompletionStage<HttpResponse> answer(Call call, Workers workers, Supplier<Object> reply) {
    return roles
        .whenAvailable()
        .thenCompose(ready -> workers.run(reply))
        .thenApply(json -> Replies.ok(json).addHeader(Replies.NO_STORE))
        .exceptionally(
            failure -> refusal(S3Exception.of(failure, RequestId.of(call.request()).text())));
  }

  private static HttpResponse refusal(S3Exception error) {
    ErrorCode code =
        switch (error.error()) {
          case INVALID_REQUEST -> ErrorCode.INVALID;
          case SERVICE_UNAVAILABLE, IDP_COMMUNICATION_ERROR -> ErrorCode.UNAVAILABLE;
          case SLOW_DOWN -> ErrorCode.BUSY;
          case INTERNAL_ERROR -> ErrorCode.INTERNAL;
          default -> ErrorCode.FORBIDDEN;
        };
    return code.reply(error.getMessage());
  }

  /**
   * Returns the provider's URL and the sealed attempt.
   *
   * @param asksForAccount whether the provider is to ask who signs in, even if it has a session
   */
  private Object begin(OidcSettings.Client client, boolean asksForAccount) {
    State state = new State();
    Nonce nonce = new Nonce();
    CodeVerifier verifier = new CodeVerifier();
    Scope scope = new Scope("openid");
    client.scopes().forEach(scope::add);
    URI url =
        new AuthenticationRequest.Builder(
                ResponseType.CODE, scope, new ClientID(client.id()), client.url())
            .endpointURI(providers.first().authorizationEndpoint())
            .state(state)
            .nonce(nonce)
            .prompt(asksForAccount ? new Prompt(Prompt.Type.LOGIN) : null)
            .codeChallenge(verifier, CodeChallengeMethod.S256)
            .build()
            .toURI();
    JWTClaimsSet attempt =
        new JWTClaimsSet.Builder()
            .claim("state", state.getValue())
            .claim("nonce", nonce.getValue())
            .claim("verifier", verifier.getValue())
            .claim("expires", Instant.now().plus(ATTEMPT_LIFETIME).toString())
            .build();
    return Replies.object("url", url.toString(), "attempt", roles.sealer(PURPOSE).seal(attempt));
  }

  /** Takes a form with the attempt, and the parameters with which the provider has redirected. */
  private Object finish(Call call, OidcSettings.Client client, String body) {
    Map<String, String> form = RequestHead.parseQuery(body);
    JWTClaimsSet attempt = attemptIn(form);
    if (form.getOrDefault("code", "").isBlank()) {
      throw S3Error.ACCESS_DENIED.exception(
          "The identity provider has refused the sign-in: "
              + form.getOrDefault("error", "no code"));
    }
    if (redemptions.waitNanos(System.nanoTime()) > 0) {
      throw S3Error.SLOW_DOWN.exception("Too many sign-ins arrive at this node. Try again.");
    }
    redemptions.consume(1, System.nanoTime());
    AuthorizationCodeGrant grant =
        new AuthorizationCodeGrant(
            new AuthorizationCode(form.get("code")),
            client.url(),
            new CodeVerifier(attempt.getClaim("verifier").toString()));
    WebIdentity person =
        providers.first().redeem(client, grant, new Nonce(attempt.getClaim("nonce").toString()));
    AccessRecord.of(call.request()).ifPresent(it -> it.subject = person.subject());
    String name = person.displayName();
    List<Session> sessions =
        roles.assumeAll(person, new Roles.Terms(name, SESSION_LIFETIME, Optional.empty()));
    if (sessions.isEmpty()) {
      throw S3Error.ACCESS_DENIED.exception(
          "No role trusts %s. An administrator can compare 'ringo token list --json' with the ID token: it has the audience %s, and the claims %s."
              .formatted(name, client.id(), new TreeSet<>(person.claims().getClaims().keySet())));
    }
    return Replies.object(
        "name",
        name,
        "roles",
        sessions.stream()
            .map(it -> Replies.object("role", it.claims().role(), "token", it.bearerToken()))
            .toList());
  }

  private JWTClaimsSet attemptIn(Map<String, String> form) {
    String issuer = settings.issuers().get(0);
    return roles
        .sealer(PURPOSE)
        .open(form.getOrDefault("attempt", ""))
        .filter(it -> it.getClaim("state").equals(form.get("state")))
        .filter(it -> Instant.parse(it.getClaim("expires").toString()).isAfter(Instant.now()))
        // RFC 9207.
        .filter(any -> form.getOrDefault("iss", issuer).equals(issuer))
        .orElseThrow(
            () ->
                S3Error.ACCESS_DENIED.exception(
                    "This sign-in was not begun in this tab, or over ten minutes ago. Try again."));
  }
}
