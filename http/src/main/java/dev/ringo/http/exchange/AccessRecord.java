package dev.ringo.http.exchange;

import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What the steps of a request tell the access log, which reads it after {@link #reply} is complete.
 * Unknown fields are null. None may hold a query or a credential.
 */
public final class AccessRecord {

  /** An object that a batch deletion named, with S3's error code if it failed. */
  public record Deletion(String key, Optional<String> version, Optional<String> error) {}

  public record Deletions(List<Deletion> objects) {}

  /** An attribute of requests. The other two are attributes of replies. */
  public static final AttributeKey<AccessRecord> ATTRIBUTE =
      AttributeKey.create("access", AccessRecord.class);

  public static final AttributeKey<String> ERROR = AttributeKey.create("error", String.class);
  public static final AttributeKey<Deletions> DELETIONS =
      AttributeKey.create("deletions", Deletions.class);

  public final CompletableFuture<HttpResponse> reply = new CompletableFuture<>();
  public String id;
  public String forwardedFor;
  public String token;
  public String claimedToken;
  public String method;
  public String operation;
  public byte[] bucket;
  public byte[] key;
  public String version;
  public volatile long bytesIn;

  /** Returns the record of a request; empty if the log is off. */
  public static Optional<AccessRecord> of(HttpRequest request) {
    return request.getAttribute(ATTRIBUTE);
  }

  /** Records the head of a request to the HTTP port. */
  public void describe(Call call, RequestId requestId) {
    id = requestId.text();
    forwardedFor = call.header("x-forwarded-for").orElse(null);
    method = call.request().method().value();
    operation = call.route().path();
    if (operation.contains("<domain>") || operation.contains("<table>")) {
      String[] parts = call.path().substring(operation.indexOf('<')).split("/", 2);
      bucket = PercentEncoding.decode(parts[0]).orElse(null);
      key = parts.length > 1 ? PercentEncoding.decode(parts[1]).orElse(null) : null;
      version = call.parameters().raw("version").orElse(null);
    }
  }
}
