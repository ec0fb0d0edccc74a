package dev.ringo.http.s3.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.javadsl.Sink;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.MalformedXmlException;
import dev.ringo.http.s3.xml.XmlElement;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.model.Failure;
import dev.ringo.model.ReadException;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.Versioning;
import dev.ringo.retention.BucketRules;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Creates, lists, configures and deletes buckets. */
record BucketRequests(GatewayContext context, ObjectStore store) {

  private static final int MAX_BUCKETS = 10_000;
  private static final String IF_NONE_MATCH = "if-none-match";
  private static final String DEFAULT_REGION = "us-east-1";
  private static final Pattern REGION = Pattern.compile("[-\\w.]{1,64}");

  CompletionStage<HttpResponse> list(S3Request request) {
    int max = Arguments.pageSize(request, "max-buckets", MAX_BUCKETS);
    Optional<byte[]> after = Arguments.continuation(request);
    if (max == 0) {
      throw Arguments.invalid("max-buckets must be at least 1.");
    } else if (after.isPresent() && after.get().length > DomainName.MAX_BYTES) {
      throw Arguments.invalidToken();
    }
    String prefix = request.parameter("prefix").orElse("");
    return store
        .buckets()
        .list(after.map(DomainName::of))
        .filter(bucket -> isAddressable(bucket.name().baseName()))
        .filter(bucket -> bucket.name().toString().startsWith(prefix))
        .filter(bucket -> request.caller().maySee(bucket.name().baseName()))
        .take(max + 1L)
        .runWith(Sink.seq(), context.materializer())
        .thenApply(found -> listing(request, found, max));
  }

  /** Whether a native domain's name can be written in XML, and as one segment of a path. */
  private static boolean isAddressable(DomainName name) {
    String text = name.toString();
    return Arrays.equals(text.getBytes(UTF_8), name.bytes())
        && text.chars().noneMatch(c -> c == '/' || c < ' ' || c > 0xfffd);
  }

  private HttpResponse listing(S3Request request, List<Bucket> found, int max) {
    XmlWriter xml =
        S3Replies.addOwner(XmlWriter.document("ListAllMyBucketsResult")).start("Buckets");
    for (Bucket bucket : found.subList(0, Math.min(max, found.size()))) {
      xml.start("Bucket").add("Name", bucket.name()).add("CreationDate", bucket.created()).end();
    }
    xml.end().add("Prefix", request.parameter("prefix"));
    if (found.size() > max) {
      xml.add(
          "ContinuationToken", Arguments.tokenAfter(found.get(max - 1).name().baseName().bytes()));
    }
    return S3Replies.xml(xml, context.budgets().replies());
  }

  CompletionStage<HttpResponse> create(S3Request request) {
    AclRequests.check(request, BucketRules.NONE);
    if (!request.header(IF_NONE_MATCH).orElse("*").equals("*")) {
      throw Arguments.invalid("The only condition on a new bucket is If-None-Match: *.");
    }
    return request
        .body()
        .document(
            Arguments.MAX_DOCUMENT_BYTES,
            body -> {
              List<PolicyChange> rules = new ArrayList<>(settingsIn(body));
              if (Arguments.flag(
                  LockHeaders.BUCKET_ENABLED, request.header(LockHeaders.BUCKET_ENABLED))) {
                rules.add(PolicyChange.OBJECT_LOCK);
              }
              return createIfAbsent(request, rules)
                  .thenApply(
                      done ->
                          S3Replies.OK.addHeader(
                              RawHeader.create(
                                  "Location", "/" + PercentEncoding.encode(request.bucket()))));
            });
  }

  /**
   * Succeeds for an existing bucket that has the rules, as clients create before they write. With
   * {@code If-None-Match: *}, only the request that creates the bucket succeeds.
   */
  private CompletionStage<Void> createIfAbsent(S3Request request, List<PolicyChange> rules) {
    if (Bucket.isName(request.bucket())) {
      return store
          .buckets()
          .create(request.domain(), rules)
          .thenCompose(isNew -> isNew ? completedFuture(null) : checkExisting(request, rules));
    }
    // A native domain may have any name.
    return checkExisting(request, rules)
        .exceptionallyCompose(
            failure -> {
              if (ReadException.failureOf(failure).reason() == Failure.Reason.NO_SUCH_DOMAIN) {
                throw S3Error.INVALID_BUCKET_NAME.exception(
                    "A bucket name must be a lower-case DNS name of 3 to 63 characters.");
              }
              return CompletableFuture.failedFuture(failure);
            });
  }

  private CompletionStage<Void> checkExisting(S3Request request, List<PolicyChange> rules) {
    return store
        .buckets()
        .find(request.domain())
        .thenAccept(
            bucket -> {
              if (request.header(IF_NONE_MATCH).isPresent()) {
                throw S3Error.BUCKET_ALREADY_OWNED_BY_YOU.exception(
                    "A bucket or domain with this name already exists.");
              } else if (!bucket.policy().with(rules).equals(bucket.policy())) {
                throw S3Error.BUCKET_ALREADY_OWNED_BY_YOU.exception(
                    "The bucket exists with another configuration.");
              }
            });
  }

  private static List<PolicyChange> settingsIn(byte[] body) {
    if (body.length == 0) {
      return List.of();
    }
    XmlElement configuration = XmlElement.parse(body, "CreateBucketConfiguration");
    if (Stream.of("Location", "Bucket").anyMatch(name -> configuration.child(name).isPresent())) {
      throw S3Error.NOT_IMPLEMENTED.exception("Only LocationConstraint and Tags are supported.");
    }
    configuration.allow("LocationConstraint", "Tags");
    Optional<PolicyChange> tags =
        configuration
            .child("Tags")
            .map(it -> Tags.inElements(it.allow("Tag").children("Tag"), Tags.MAX_PER_BUCKET))
            .filter(it -> !it.isEmpty())
            .map(Bucket::tagChange);
    return Stream.concat(regionIn(configuration).map(Bucket::regionRule).stream(), tags.stream())
        .toList();
  }

  private static Optional<String> regionIn(XmlElement configuration) {
    Optional<String> region =
        configuration
            .text("LocationConstraint")
            .filter(name -> !name.isEmpty() && !name.equals(DEFAULT_REGION));
    if (region.isPresent() && !REGION.matcher(region.get()).matches()) {
      throw Arguments.invalid("The location constraint is not the name of a region.");
    }
    return region;
  }

  CompletionStage<HttpResponse> head(S3Request request) {
    return findVisible(request)
        .thenApply(
            bucket ->
                S3Replies.OK.addHeader(
                    RawHeader.create(
                        "x-amz-bucket-region", bucket.region().orElse(DEFAULT_REGION))));
  }

  CompletionStage<HttpResponse> location(S3Request request) {
    return findVisible(request)
        .thenApply(
            bucket ->
                S3Replies.xml(
                    XmlWriter.document("LocationConstraint").text(bucket.region().orElse(""))));
  }

  /** Any permission is enough, as clients that only write also check that their bucket exists. */
  private CompletionStage<Bucket> findVisible(S3Request request) {
    if (!request.caller().maySee(request.domain())) {
      throw S3Error.ACCESS_DENIED.exception("The access key has no permission for this bucket.");
    }
    return store.buckets().find(request.domain());
  }

  CompletionStage<HttpResponse> delete(S3Request request, Bucket bucket) {
    return store.deleteBucket(bucket).thenApply(done -> S3Replies.NO_CONTENT);
  }

  CompletionStage<HttpResponse> getVersioning(S3Request request, Bucket bucket) {
    XmlWriter xml = XmlWriter.document("VersioningConfiguration");
    if (bucket.versioning() != Versioning.OFF) {
      xml.add("Status", bucket.versioning() == Versioning.ENABLED ? "Enabled" : "Suspended");
    }
    return completedFuture(S3Replies.xml(xml));
  }

  CompletionStage<HttpResponse> putVersioning(S3Request request, Bucket bucket) {
    return request
        .body()
        .document(
            Arguments.MAX_DOCUMENT_BYTES,
            body ->
                store
                    .buckets()
                    .setVersioning(bucket, enablesVersioning(body))
                    .thenApply(changed -> S3Replies.OK));
  }

  private static boolean enablesVersioning(byte[] body) {
    XmlElement configuration =
        XmlElement.parse(body, "VersioningConfiguration").allow("Status", "MfaDelete");
    if (!configuration.text("MfaDelete").orElse("Disabled").equals("Disabled")) {
      throw S3Error.NOT_IMPLEMENTED.exception("MFA delete is not supported.");
    }
    return switch (configuration.requiredText("Status")) {
      case "Enabled" -> true;
      case "Suspended" -> false;
      default -> throw new MalformedXmlException("Status must be Enabled or Suspended.");
    };
  }
}
