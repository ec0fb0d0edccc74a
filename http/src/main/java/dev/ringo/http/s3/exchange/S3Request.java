package dev.ringo.http.s3.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.exchange.Route;
import dev.ringo.ring.DomainName;
import java.util.Map;
import java.util.Optional;

/**
 * An authenticated request, in either addressing style. Headers and parameters that only sign or
 * frame it have been removed, and so has {@code aws-chunked} from Content-Encoding.
 *
 * @param method such as {@code PUT}
 * @param bucket empty for a request to the service
 * @param key decoded, never normalized; empty for a request to a bucket or the service
 * @param parameters decoded; one without a value has the empty string
 * @param headers by lower-case name, repeated ones joined by commas. Includes {@code x-amz-*} query
 *     parameters, which stand for headers in presigned URLs
 */
public record S3Request(
    String method,
    String bucket,
    String key,
    Map<String, String> parameters,
    Map<String, String> headers,
    Caller caller,
    S3Body body) {

  public Optional<String> header(String lowerCaseName) {
    return Optional.ofNullable(headers.get(lowerCaseName));
  }

  public Optional<String> parameter(String name) {
    return Optional.ofNullable(parameters.get(name));
  }

  public boolean isRead() {
    return method.equals("GET") || method.equals("HEAD");
  }

  public S3Request withMethod(String other) {
    return new S3Request(other, bucket, key, parameters, headers, caller, body);
  }

  public S3Request withCaller(Caller other) {
    return new S3Request(method, bucket, key, parameters, headers, other, body);
  }

  /** Returns this request with the rights for an operation; see {@link Caller#forOperation}. */
  public S3Request asOperation(String operation, boolean hasVersion) {
    return withCaller(caller.forOperation(operation, !key.isEmpty(), hasVersion));
  }

  /** Returns the domain of the request's bucket. */
  public DomainName domain() {
    return domainOf(bucket);
  }

  /**
   * Returns the domain of a bucket.
   *
   * @throws S3Exception if no domain can have the name, or it is internal
   */
  public static DomainName domainOf(String bucket) {
    byte[] name = bucket.getBytes(UTF_8);
    if (name.length == 0 || name.length > DomainName.MAX_BYTES || bucket.indexOf(0) >= 0) {
      throw S3Error.INVALID_BUCKET_NAME.exception("No bucket can have this name.");
    }
    DomainName domain = DomainName.of(name);
    if (Route.systemTablePath(domain).isPresent()) {
      throw S3Error.INVALID_BUCKET_NAME.exception("This name is reserved for a system table.");
    }
    return domain;
  }

  /** Returns this request for another object, such as the source of a copy, or one of a batch. */
  public S3Request at(String otherBucket, String otherKey) {
    return new S3Request(method, otherBucket, otherKey, parameters, headers, caller, body);
  }

  /** Whether the caller has a permission for the request's object, or else for its whole bucket. */
  public boolean may(Permission permission) {
    return key.isEmpty()
        ? caller.may(permission, Optional.of(domain()))
        : caller.mayAtKey(permission, domain(), key);
  }

  /** Throws AccessDenied unless the caller {@link #may}. */
  public void require(Permission permission) {
    if (!may(permission)) {
      throw denied(permission);
    }
  }

  public S3Exception denied(Permission permission) {
    if (caller.hasPolicy()) {
      return S3Error.ACCESS_DENIED.exception(
          "The session policy does not allow this request, or its role lacks the permission %s."
              .formatted(permission.word()));
    }
    return S3Error.ACCESS_DENIED.exception(
        caller.mayAtSomeKey(permission, domain())
            ? "The access key has the permission %s only for some key prefixes of '%s', and this request is not within one."
                .formatted(permission.word(), bucket)
            : "The access key does not have the permission %s for '%s'."
                .formatted(permission.word(), bucket));
  }
}
