package dev.ringo.http.s3.api;

import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.S3Request;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What identifies the requests of an operation, and which options they may have.
 *
 * @param subresources the query parameters that select the operation, such as {@code tagging}
 * @param allowedHeaders in lower case; {@link ObjectHeaders#USER_PREFIX} stands for user metadata
 */
record RequestShape(
    String method,
    Target target,
    Set<String> subresources,
    Set<String> allowedParameters,
    Set<String> allowedHeaders) {

  /** Headers that only describe the client and its abilities. */
  private static final Set<String> INFORMATIONAL =
      Set.of("x-amz-user-agent", "x-amz-api-version", "x-amz-te");

  /** Headers of which only the default value is supported. */
  private static final Map<String, String> FIXED =
      Map.of("x-amz-acl", "private", "x-amz-storage-class", ObjectHeaders.STORAGE_CLASS);

  enum Target {
    SERVICE,
    BUCKET,
    OBJECT;

    static Target of(S3Request request) {
      if (!request.key().isEmpty()) {
        return OBJECT;
      }
      return request.bucket().isEmpty() ? SERVICE : BUCKET;
    }
  }

  static RequestShape service(String method) {
    return of(method, Target.SERVICE, Set.of());
  }

  static RequestShape bucket(String method, String... subresources) {
    return of(method, Target.BUCKET, Set.of(subresources));
  }

  static RequestShape object(String method, String... subresources) {
    return of(method, Target.OBJECT, Set.of(subresources));
  }

  private static RequestShape of(String method, Target target, Set<String> subresources) {
    return new RequestShape(method, target, subresources, subresources, INFORMATIONAL);
  }

  RequestShape parameters(String... names) {
    return new RequestShape(
        method, target, subresources, union(allowedParameters, names), allowedHeaders);
  }

  RequestShape headers(String... names) {
    return new RequestShape(
        method, target, subresources, allowedParameters, union(allowedHeaders, names));
  }

  /** Allows the checksums of a body. */
  RequestShape withBody() {
    return headers(
            Stream.of(ChecksumAlgorithm.values())
                .map(ChecksumAlgorithm::header)
                .toArray(String[]::new))
        .headers("x-amz-sdk-checksum-algorithm");
  }

  /** Matches only requests that have a copy source. */
  RequestShape withCopySource() {
    return headers(CopySource.HEADER);
  }

  private static Set<String> union(Set<String> some, String[] more) {
    return Stream.concat(some.stream(), Stream.of(more)).collect(Collectors.toUnmodifiableSet());
  }

  private boolean isCopy() {
    return allowedHeaders.contains(CopySource.HEADER);
  }

  /** Of several shapes that match, the one with the highest specificity applies. */
  int specificity() {
    return subresources.size() + (isCopy() ? 1 : 0);
  }

  boolean matches(S3Request request) {
    return method.equals(request.method())
        && target == Target.of(request)
        && request.parameters().keySet().containsAll(subresources)
        && (!isCopy() || request.headers().containsKey(CopySource.HEADER));
  }

  /** Throws NotImplemented for an option that the operation would ignore. */
  void checkOptions(S3Request request) {
    for (String name : request.parameters().keySet()) {
      // S3 leaves names with "x-" to clients, for their logs. SDKs send x-id.
      if (!allowedParameters.contains(name) && !name.startsWith("x-")) {
        throw unsupported("The parameter '" + name + "'");
      }
    }
    request.headers().forEach(this::checkHeader);
  }

  private void checkHeader(String name, String value) {
    boolean isOption =
        name.startsWith("x-amz-")
            || name.startsWith("if-")
            || name.equals("range")
            || name.equals("content-range");
    String listed = name.startsWith(ObjectHeaders.USER_PREFIX) ? ObjectHeaders.USER_PREFIX : name;
    if (isOption && !allowedHeaders.contains(listed)) {
      throw unsupported("The header " + name);
    } else if (!value.isEmpty() && !FIXED.getOrDefault(name, value).equals(value)) {
      throw unsupported("An " + name + " other than " + FIXED.get(name));
    }
  }

  private static S3Exception unsupported(String option) {
    return S3Error.NOT_IMPLEMENTED.exception(option + " is not supported in this request.");
  }
}
