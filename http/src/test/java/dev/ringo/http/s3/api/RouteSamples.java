package dev.ringo.http.s3.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.s3.signing.RequestHead;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A request for each operation that needs a permission, as docs/guides/s3.md lists them. */
public final class RouteSamples {

  private static final Map<Permission, String> LINES =
      Map.of(
          Permission.READ,
              "GET /B,GET /B?list-type=2,GET /B?versions,GET /B?events,GET /B?uploads,GET /B?versioning,GET /B?tagging,GET /B?acl,"
                  + "GET /B?cors,GET /B?lifecycle,GET /B?policy,GET /B?object-lock,GET /B/K,HEAD /B/K,GET /B/K?attributes,"
                  + "GET /B/K?uploadId=1,GET /B/K?retention,GET /B/K?legal-hold,GET /B/K?tagging,GET /B/K?acl,GET /B?encryption,"
                  + "GET /B?rollback,GET /B/K?deleted",
          Permission.APPEND,
              "PUT /B/K,PUT /B/K copy,POST /B/K?uploads,PUT /B/K?uploadId=1,PUT /B/K?uploadId=1 copy,"
                  + "POST /B/K?uploadId=1,DELETE /B/K?uploadId=1",
          Permission.WRITE,
              "DELETE /B/K,POST /B?delete,PUT /B/K?retention,PUT /B/K?legal-hold,PUT /B/K?tagging,"
                  + "DELETE /B/K?tagging,PUT /B/K?acl,POST /B?rollback",
          Permission.ADMIN,
              "PUT /B,DELETE /B,PUT /B?versioning,PUT /B?tagging,DELETE /B?tagging,PUT /B?acl,PUT /B?object-lock,"
                  + "PUT /B?encryption,DELETE /B?encryption,"
                  + "PUT /B?cors,DELETE /B?cors,PUT /B?lifecycle,DELETE /B?lifecycle,PUT /B?policy,DELETE /B?policy");

  /** A method, a target, and perhaps the word "copy". */
  public record Sample(String line) {
    public String method() {
      return line.split(" ", -1)[0];
    }

    public String target(String bucket, String key) {
      return line.split(" ", -1)[1].replace("B", bucket).replace("K", key);
    }

    public String[] headers(String... more) {
      return Stream.concat(
              Stream.of(more),
              Stream.of("x-amz-copy-source: web/open/k").filter(any -> line.endsWith("copy")))
          .toArray(String[]::new);
    }

    private S3Route route() {
      return S3Route.of(
          RequestHead.parse(
                  "%s %s HTTP/1.1\n%s\n\n"
                      .formatted(method(), target("b", "k"), String.join("\n", headers("Host: h"))))
              .toRequest(List.of(), Caller.UNRESTRICTED, null));
    }
  }

  private RouteSamples() {}

  /** Fails if an operation has no sample. */
  public static List<Sample> needing(Permission permission) {
    List<Sample> samples =
        Stream.ofNullable(LINES.get(permission))
            .flatMap(it -> Stream.of(it.split(",")))
            .map(Sample::new)
            .toList();
    assertThat(samples)
        .map(Sample::route)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(S3Route.values())
                .filter(it -> it.permission().equals(Optional.of(permission)))
                .toList());
    assertThat(S3Route.values())
        .filteredOn(it -> it.permission().isEmpty())
        .containsExactly(S3Route.LIST_BUCKETS, S3Route.HEAD_BUCKET, S3Route.GET_BUCKET_LOCATION);
    return samples;
  }
}
