package dev.ringo.http.s3.exchange;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.exchange.Excerpt;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.model.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends a request with an S3 error, whether it is thrown or fails a stage. Has no stack trace. */
public final class S3Exception extends RuntimeException {

  private static final long serialVersionUID = 1;
  private static final Logger LOG = LoggerFactory.getLogger(S3Exception.class);
  private static final ContentType XML = ContentTypes.parse("application/xml");
  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cs}\\x{FFFE}\\x{FFFF}]");

  private final S3Error error;
  private final transient List<HttpHeader> headers;

  S3Exception(S3Error error, String message, List<HttpHeader> headers) {
    super(Excerpt.ofMessage(message), null, false, false);
    this.error = error;
    this.headers = headers;
  }

  /** Translates a failure of the store. */
  public static S3Exception of(Failure failure) {
    return of(new Refusal(Failures.code(failure), failure.message()));
  }

  /** Translates an error of the gateway. */
  public static S3Exception of(Refusal refusal) {
    S3Error error =
        switch (refusal.code()) {
          case NO_SUCH_DOMAIN, IS_A_TABLE -> S3Error.NO_SUCH_BUCKET;
          case NO_SUCH_KEY -> S3Error.NO_SUCH_VERSION;
          case KEY_EXISTS -> S3Error.PRECONDITION_FAILED;
          case LOCKED, FORBIDDEN -> S3Error.ACCESS_DENIED;
          case BUSY, TOO_MANY_REQUESTS -> S3Error.SLOW_DOWN;
          case FULL -> S3Error.INSUFFICIENT_STORAGE;
          case INVALID -> S3Error.INVALID_REQUEST;
          case BODY_CUT_OFF -> S3Error.INCOMPLETE_BODY;
          case BODY_TOO_SLOW -> S3Error.REQUEST_TIMEOUT;
          case VALUE_TOO_LARGE -> S3Error.ENTITY_TOO_LARGE;
          case TIMEOUT, UNAVAILABLE, DAMAGED, EXPIRED, INCOMPLETE, NO_NODES ->
              S3Error.SERVICE_UNAVAILABLE;
          default -> S3Error.INTERNAL_ERROR;
        };
    return error.exception(refusal.message());
  }

  /** Returns the S3 error that failed a stage; empty if it was another exception. */
  public static Optional<S3Exception> causing(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof S3Exception known ? Optional.of(known) : Optional.empty();
  }

  /** Returns the reply for any failure, and logs an unexpected one. */
  public static HttpResponse replyFor(Throwable failure, String requestId) {
    return of(failure, requestId).reply(requestId);
  }

  /** Translates any failure, and logs an unexpected one. */
  public static S3Exception of(Throwable failure, String requestId) {
    return causing(failure)
        .orElseGet(
            () -> {
              LOG.error("Request {} failed unexpectedly", requestId, failure);
              return S3Error.INTERNAL_ERROR.exception(
                  "Internal error; see the node's log. If this was a write, its outcome is unknown.");
            });
  }

  public S3Error error() {
    return error;
  }

  /** Returns a copy whose reply has another header. */
  public S3Exception withHeader(String name, String value) {
    List<HttpHeader> more = new ArrayList<>(headers);
    more.add(RawHeader.create(name, value));
    return new S3Exception(error, getMessage(), more);
  }

  /** Returns the reply, with S3's {@code Error} document. */
  public HttpResponse reply(String requestId) {
    return reply(describeIn(XmlWriter.error()).add("RequestId", requestId));
  }

  /** Returns the reply, with the {@code ErrorResponse} document of STS. */
  public HttpResponse stsReply(String requestId) {
    XmlWriter xml =
        XmlWriter.ofSts("ErrorResponse")
            .start("Error")
            .add("Type", error.status() < 500 ? "Sender" : "Receiver");
    return reply(describeIn(xml).end().add("RequestId", requestId));
  }

  private XmlWriter describeIn(XmlWriter xml) {
    return xml.add("Code", error.code())
        .add("Message", UNPRINTABLE.matcher(getMessage()).replaceAll("?"));
  }

  private HttpResponse reply(XmlWriter xml) {
    return HttpResponse.create()
        .withStatus(error.status())
        .addHeaders(headers)
        .addAttribute(AccessRecord.ERROR, error.code())
        .withEntity(XML, xml.toBytes());
  }
}
