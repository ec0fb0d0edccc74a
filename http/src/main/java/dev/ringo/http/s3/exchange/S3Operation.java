package dev.ringo.http.s3.exchange;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.HttpResponse;
import dev.ringo.format.EntryId;
import dev.ringo.http.exchange.Permission;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * An operation that a request asks for.
 *
 * @param name such as {@code PutObject}, for metrics, traces and the audit log
 * @param permission required for the scope; empty if any access key is enough
 * @param action may throw or fail with an {@link S3Exception}. The reply to a HEAD gets the length
 *     of its entity, unless it has a Content-Length header
 */
public record S3Operation(
    String name,
    Optional<Permission> permission,
    Scope scope,
    Function<S3Request, CompletionStage<HttpResponse>> action) {

  /** On the reply to a get or a head: the origin of the entry that created the version. */
  public static final AttributeKey<EntryId> READ_ENTRY =
      AttributeKey.create("read-entry", EntryId.class);

  /** What an operation needs its permission for. */
  public enum Scope {
    /** The request's object, or else its whole bucket. */
    TARGET,
    /** The keys that begin with the parameter {@code prefix}. The action returns no others. */
    PREFIX,
    /** The keys in the body, each of which the action checks. */
    BATCH
  }

  /** Whether a request's caller has the permission. */
  public boolean allows(S3Request request) {
    return permission.isEmpty()
        || switch (scope) {
          case TARGET -> request.may(permission.get());
          case PREFIX ->
              request
                  .caller()
                  .mayAtKey(
                      permission.get(), request.domain(), request.parameter("prefix").orElse(""));
          case BATCH -> request.caller().mayAtSomeKey(permission.get(), request.domain());
        };
  }

  /**
   * Whether a request needs an administrator to change something, so that the audit log records it.
   */
  public boolean isAudited(S3Request request) {
    return !request.isRead()
        && (permission.equals(Optional.of(Permission.ADMIN))
            || request.parameter("legal-hold").isPresent()
            || (request.header("x-amz-bypass-governance-retention").isPresent()
                && request.caller().mayAtSomeKey(Permission.ADMIN, request.domain())));
  }

  /** Runs the action for an authorized request. Never fails: an error becomes its reply. */
  public CompletionStage<HttpResponse> run(S3Request request, String requestId) {
    return completedFuture(request)
        .thenCompose(action)
        .thenApply(SpooledContent::unlessRefused)
        .exceptionally(failure -> S3Exception.replyFor(failure, requestId));
  }
}
