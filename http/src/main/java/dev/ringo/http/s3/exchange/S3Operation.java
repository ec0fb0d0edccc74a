package dev.ringo.http.s3.exchange;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.http.exchange.Permission;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * An operation that a request asks for.
 *
 * @param name such as {@code PutObject}, for metrics, traces and the audit log
 * @param permission required for the request's bucket; empty if any access key is enough
 * @param action may throw or fail with an {@link S3Exception}. The reply to a HEAD gets the length
 *     of its entity, unless it has a Content-Length header
 */
public record S3Operation(
    String name,
    Optional<Permission> permission,
    Function<S3Request, CompletionStage<HttpResponse>> action) {}
