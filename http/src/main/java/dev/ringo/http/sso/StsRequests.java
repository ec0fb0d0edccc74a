package dev.ringo.http.sso;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import dev.ringo.http.auth.AccessKeys;
import dev.ringo.http.auth.Roles;
import dev.ringo.http.auth.Session;
import dev.ringo.http.auth.SessionPolicy;
import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.signing.RequestHead;
import dev.ringo.http.s3.signing.SignatureV4;
import dev.ringo.http.s3.xml.XmlWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The supported actions of the "AWS Security Token Service API Reference", on the S3 port. */
public record StsRequests(AccessKeys keys, Roles roles, Providers providers) {

  /** Fits the longest JWT that AWS takes, and a policy. */
  public static final int MAX_BODY_BYTES = 32 * 1024;

  private static final Duration MIN_DURATION = Duration.ofMinutes(15);
  private static final Duration DEFAULT_DURATION = Duration.ofHours(1);
  private static final Duration MAX_DURATION = Duration.ofHours(12);
  private static final String ACCOUNT = "000000000000";
  private static final Pattern ROLE_ARN = Pattern.compile("arn:[\\w-]*:iam:[\\w-]*:\\w*:role/(.+)");
  private static final Pattern SESSION_NAME = Pattern.compile("[\\w+=,.@-]{1,64}");
  private static final Set<String> PARAMETERS =
      Set.of(
          "Action",
          "Version",
          "RoleArn",
          "RoleSessionName",
          "DurationSeconds",
          "Policy",
          "WebIdentityToken");

  /** Whether a request is for STS. S3 has no such request. */
  public static boolean matches(RequestHead head, List<String> endpoints) {
    return head.path().equals("/")
        && (head.method().equals("POST") || head.parameters().containsKey("Action"))
        && head.bucket(endpoints).isEmpty();
  }

  /**
   * Answers a request, or throws or fails with an {@link S3Exception}.
   *
   * @param onAction receives the action's name if it is a known one
   */
  public CompletionStage<HttpResponse> handle(
      HttpRequest request,
      RequestHead head,
      byte[] body,
      String requestId,
      Consumer<String> onAction) {
    Map<String, String> form = parametersOf(head, body);
    String action = form.getOrDefault("Action", "");
    XmlWriter xml = XmlWriter.ofSts(action + "Response").start(action + "Result");
    Supplier<CompletionStage<XmlWriter>> result =
        switch (action) {
          case "AssumeRole" ->
              () ->
                  callerOf(request, head, body)
                      .thenApply(it -> write(assume(it, form), request, xml));
          case "AssumeRoleWithWebIdentity" -> () -> assumeWithWebIdentity(request, form, xml);
          case "GetCallerIdentity" ->
              () -> callerOf(request, head, body).thenApply(it -> write(it, xml));
          default ->
              throw S3Error.INVALID_ACTION.exception(
                  "The Action must be AssumeRole, AssumeRoleWithWebIdentity or GetCallerIdentity.");
        };
    onAction.accept(action);
    return roles
        .whenAvailable()
        .thenCompose(ready -> result.get())
        .thenApply(it -> it.end().start("ResponseMetadata").add("RequestId", requestId).toBytes())
        .thenApply(
            bytes ->
                HttpResponse.create()
                    .withEntity(ContentTypes.TEXT_XML_UTF8, bytes)
                    .addHeader(Replies.NO_STORE));
  }

  private static Map<String, String> parametersOf(RequestHead head, byte[] body) {
    Map<String, String> form = new HashMap<>(head.parameters());
    form.keySet().removeIf(name -> name.startsWith("X-Amz-"));
    form.putAll(RequestHead.parseQuery(new String(body, UTF_8)));
    // An empty policy must not mean all rights.
    form.entrySet().removeIf(it -> it.getValue().isEmpty() && !it.getKey().equals("Policy"));
    return form;
  }

  private CompletionStage<Caller> callerOf(HttpRequest request, RequestHead head, byte[] body) {
    if (head.header("authorization").isEmpty()
        && !head.parameters().containsKey("X-Amz-Algorithm")) {
      throw S3Error.ACCESS_DENIED.exception("This request must be signed with an access key.");
    }
    return keys.admit(request, SignatureV4.ofSts(head, body), roles.timeout())
        .thenApply(AccessKeys.Grant::caller);
  }

  /** Clients must send some RoleArn, and those of MinIO send one that names no role. */
  private Session assume(Caller caller, Map<String, String> form) {
    if (roleIn(form).filter(role -> !role.equals(caller.name())).isPresent()) {
      throw S3Error.ACCESS_DENIED.exception(
          "An access key can assume only its own token: " + arnOf(caller.name()));
    }
    return roles.assume(caller, termsIn(form));
  }

  private CompletionStage<XmlWriter> assumeWithWebIdentity(
      HttpRequest request, Map<String, String> form, XmlWriter xml) {
    String role =
        roleIn(form).orElseThrow(() -> invalid("RoleArn must be like " + arnOf("TOKEN_NAME")));
    return providers
        .verify(form.getOrDefault("WebIdentityToken", ""))
        .thenCompose(
            identity -> {
              AccessRecord.of(request).ifPresent(it -> it.subject = identity.subject());
              return roles
                  .assume(role, identity, termsIn(form))
                  .thenApply(
                      session ->
                          write(session, request, xml)
                              .add("SubjectFromWebIdentityToken", identity.subject())
                              .add("Provider", identity.claims().getIssuer())
                              .add("Audience", identity.claims().getAudience().get(0)));
            });
  }

  private static Optional<String> roleIn(Map<String, String> form) {
    Matcher arn = ROLE_ARN.matcher(form.getOrDefault("RoleArn", ""));
    return arn.matches() ? Optional.of(arn.group(1)) : Optional.empty();
  }

  private static String arnOf(String role) {
    return "arn:aws:iam::" + ACCOUNT + ":role/" + role;
  }

  /** Ignoring a parameter such as PolicyArns would grant more than its sender expects. */
  private static Roles.Terms termsIn(Map<String, String> form) {
    for (String parameter : form.keySet()) {
      if (!PARAMETERS.contains(parameter)) {
        throw invalid("The parameter " + parameter + " is not supported.");
      }
    }
    String name = form.getOrDefault("RoleSessionName", "session");
    if (!SESSION_NAME.matcher(name).matches()) {
      throw invalid("RoleSessionName must be up to 64 letters, digits, or _ + = , . @ -");
    }
    return new Roles.Terms(
        name,
        Optional.ofNullable(form.get("DurationSeconds"))
            .map(StsRequests::durationOf)
            .orElse(DEFAULT_DURATION),
        Optional.ofNullable(form.get("Policy")).map(SessionPolicy::parse));
  }

  private static Duration durationOf(String text) {
    long seconds = text.matches("\\d{1,9}") ? Long.parseLong(text) : 0;
    if (seconds < MIN_DURATION.toSeconds() || seconds > MAX_DURATION.toSeconds()) {
      throw invalid(
          "DurationSeconds must be from %d to %d."
              .formatted(MIN_DURATION.toSeconds(), MAX_DURATION.toSeconds()));
    }
    return Duration.ofSeconds(seconds);
  }

  private static S3Exception invalid(String message) {
    return S3Error.VALIDATION_ERROR.exception(message);
  }

  private static XmlWriter write(Session session, HttpRequest request, XmlWriter xml) {
    AccessRecord.of(request).ifPresent(session::describeIn);
    Session.Claims claims = session.claims();
    return xml.start("Credentials")
        .add("AccessKeyId", session.credentials().keyId())
        .add("SecretAccessKey", session.credentials().secret())
        .add("SessionToken", session.credentials().sessionToken())
        .add("Expiration", session.expiry())
        .end()
        .start("AssumedRoleUser")
        .add("AssumedRoleId", claims.role() + ":" + claims.name())
        .add(
            "Arn",
            "arn:aws:sts::%s:assumed-role/%s/%s".formatted(ACCOUNT, claims.role(), claims.name()))
        .end();
  }

  private static XmlWriter write(Caller caller, XmlWriter xml) {
    return xml.add("Arn", arnOf(caller.name()))
        .add("UserId", caller.name())
        .add("Account", ACCOUNT);
  }
}
