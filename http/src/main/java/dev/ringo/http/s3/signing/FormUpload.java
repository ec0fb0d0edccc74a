package dev.ringo.http.s3.signing;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.NotUsed;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.StreamedBody;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.exchange.SpooledContent;
import dev.ringo.http.s3.xml.MalformedXmlException;
import dev.ringo.http.s3.xml.XmlElement;
import dev.ringo.http.s3.xml.XmlWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An upload from an HTML form, S3's PostObject. It becomes a put, whose headers are the form's
 * fields. Its steps run one after the other.
 */
public final class FormUpload {

  /** The memory of a form's fields, and of the input that is being parsed. */
  public static final int MAX_HELD_BYTES = 96 * 1024;

  /** The fields that stand for headers, including those that a put refuses. */
  private static final Pattern HEADER =
      Pattern.compile(
          "cache-control|content-(disposition|encoding|language|md5|type)|expires"
              + "|x-amz-(acl|storage-class|tagging|(checksum-|grant-|meta-|object-lock-|server-side-encryption).*)");

  private final GatewayContext context;
  private final RequestHead head;
  private final String bucket;
  private final FormReader reader;
  private final Map<String, String> fields = new HashMap<>();
  private final FormPolicy policy = new FormPolicy(fields);
  private final AtomicLong length = new AtomicLong();

  /** Why the file's stream has failed. The put sees only that it is incomplete. */
  private volatile Optional<S3Exception> fileError = Optional.empty();

  /** Begins to read a form, so {@link #close} must follow. */
  public FormUpload(GatewayContext context, HttpRequest request, RequestHead head, String bucket) {
    this.context = context;
    this.head = head;
    this.bucket = bucket;
    this.reader =
        new FormReader(
            new Uploads(context).stream(request),
            head.header("content-type").orElseThrow(),
            context.materializer());
  }

  public static boolean matches(RequestHead head, List<String> endpoints) {
    return head.method().equals("POST")
        && head.key(endpoints).isEmpty()
        // A subresource selects another operation.
        && !head.parameters().containsValue("")
        && head.header("content-type")
            .orElse("")
            .toLowerCase(Locale.ROOT)
            .startsWith("multipart/form-data");
  }

  /** Reads the fields, and returns their signature without verifying it. */
  public CompletionStage<Signature> signature() {
    return reader
        .fields(context.bodies().timeout(), context.materializer())
        .thenApply(
            read -> {
              fields.putAll(read);
              // The conditions apply to the bucket and the key that are written.
              fields.put("bucket", bucket);
              fields.put("key", keyFrom(policy.required("key")));
              if (!fields.containsKey("policy")) {
                throw S3Error.ACCESS_DENIED.exception(
                    "A form needs a signed policy before its file.");
              }
              return policy;
            });
  }

  private String keyFrom(String template) {
    // The limit keeps a short form from expanding to many megabytes.
    return String.join(reader.fileName(), template.split(Pattern.quote("${filename}"), 8));
  }

  /**
   * Returns the put, or throws an S3 error if the policy forbids it.
   *
   * @param meter see {@link StreamedBody#METER}
   */
  public S3Request toPut(Caller caller, Uploads uploads, LongConsumer meter) {
    String key = policy.required("key");
    FormPolicy.Lengths lengths = policy.check();
    Map<String, String> headers = new HashMap<>(fields);
    headers.keySet().removeIf(HEADER.asMatchPredicate().negate());
    field("acl").ifPresent(acl -> headers.put("x-amz-acl", acl));
    field("tagging").ifPresent(xml -> headers.put("x-amz-tagging", tagsAsQuery(xml)));
    headers.put("transfer-encoding", "chunked");
    HttpRequest file =
        HttpRequest.PUT("/")
            .withEntity(SpooledContent.entityOf(fileWithin(lengths)))
            .addAttribute(StreamedBody.METER, meter);
    long maxLength =
        Math.min(lengths.max(), head.header("content-length").map(Long::valueOf).orElse(0L));
    return new S3Request(
        "PUT",
        bucket,
        key,
        Map.of(),
        headers,
        caller,
        new VerifiedBody(uploads, file, headers, Optional::empty, maxLength));
  }

  private Optional<String> field(String name) {
    return Optional.ofNullable(fields.get(name)).filter(value -> !value.isEmpty());
  }

  private static String tagsAsQuery(String xml) {
    try {
      return XmlElement.parse(xml.getBytes(UTF_8), "Tagging")
          .requiredChild("TagSet")
          .allow("Tag")
          .children("Tag")
          .stream()
          .map(
              tag ->
                  PercentEncoding.encode(tag.requiredText("Key"))
                      + "="
                      + PercentEncoding.encode(tag.requiredText("Value")))
          .collect(Collectors.joining("&"));
    } catch (MalformedXmlException e) {
      throw S3Error.MALFORMED_XML.exception(e.getMessage());
    }
  }

  private Source<ByteString, NotUsed> fileWithin(FormPolicy.Lengths lengths) {
    return reader
        .file()
        .map(Optional::of)
        .concat(Source.single(Optional.<ByteString>empty()))
        .map(
            next -> {
              ByteString bytes = next.orElse(ByteString.emptyByteString());
              if (length.addAndGet(bytes.size()) > lengths.max()) {
                throw S3Error.ENTITY_TOO_LARGE.exception(
                    "The policy allows at most " + lengths.max() + " bytes.");
              } else if (next.isEmpty() && length.get() < lengths.min()) {
                throw S3Error.ENTITY_TOO_SMALL.exception(
                    "The policy requires at least " + lengths.min() + " bytes.");
              }
              return bytes;
            })
        .mapError(
            Throwable.class,
            failure -> {
              fileError = S3Exception.causing(failure);
              return failure;
            });
  }

  /** Turns the reply to the put into the one that the form asks for, or throws the file's error. */
  public HttpResponse replyFor(HttpResponse put, boolean isTls) {
    if (fileError.isPresent()) {
      throw fileError.get();
    } else if (put.status().isFailure()) {
      return put;
    }
    String key = fields.get("key");
    String etag = put.getHeader("ETag").orElseThrow().value();
    Optional<String> redirect =
        field("success_action_redirect")
            .or(() -> field("redirect"))
            .filter(url -> url.matches("https?://[!-~]+"));
    if (redirect.isPresent()) {
      String[] url = redirect.get().split("(?=#)", 2);
      url[0] +=
          "%sbucket=%s&key=%s&etag=%s"
              .formatted(
                  url[0].contains("?") ? "&" : "?", encode(bucket), encode(key), encode(etag));
      return put.withStatus(StatusCodes.SEE_OTHER)
          .addHeader(RawHeader.create("Location", String.join("", url)));
    }
    String location =
        (isTls ? "https://" : "http://")
            + head.header("host").orElse("")
            + head.rawPath().replaceFirst("/?$", "/")
            + encode(key).replace("%2F", "/");
    HttpResponse reply = put.addHeader(RawHeader.create("Location", location));
    return switch (field("success_action_status").orElse("")) {
      case "200" -> reply;
      case "201" ->
          reply
              .withStatus(StatusCodes.CREATED)
              .withEntity(
                  ContentTypes.parse("application/xml"),
                  XmlWriter.withoutNamespace("PostResponse")
                      .add("Location", location)
                      .add("Bucket", bucket)
                      .add("Key", key)
                      .add("ETag", etag)
                      .toBytes());
      default -> reply.withStatus(StatusCodes.NO_CONTENT);
    };
  }

  private static String encode(String text) {
    return SignatureV4.encode(text);
  }

  /** Stops reading the body. Never fails. */
  public CompletionStage<?> close() {
    return reader.close(context.bodies(), context.materializer());
  }
}
