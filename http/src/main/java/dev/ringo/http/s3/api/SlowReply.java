package dev.ringo.http.s3.api;

import akka.NotUsed;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.Materializer;
import akka.stream.StreamTcpException;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.SpooledContent;
import dev.ringo.http.s3.xml.XmlWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the connection of a long copy or completion alive, as S3 does: the status 200 is sent
 * early, and spaces follow until the body has the result or an error. The result's headers are lost
 * then. Callers check rights and conditions first, so that a refusal has its own status.
 */
final class SlowReply {

  private static final Logger LOG = LoggerFactory.getLogger(SlowReply.class);

  /** Several, as curl in the AWS SDK for C++ counts less than a byte per second as silence. */
  private static final ByteString SPACES = ByteString.fromString(" ".repeat(16));

  /** That SDK, and so pyarrow, gives up after 3 seconds. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(1);

  /** Otherwise nginx holds the spaces back. */
  private static final HttpHeader UNBUFFERED = RawHeader.create("X-Accel-Buffering", "no");

  private SlowReply() {}

  /**
   * A late failure cuts the connection. Some clients take any complete reply with the status 200
   * for a success, and their move would then delete the source.
   */
  static CompletionStage<HttpResponse> ofCopy(
      CompletionStage<HttpResponse> reply, Materializer materializer) {
    return keepAlive(
        reply,
        error -> {
          throw new StreamTcpException("the copy failed: " + error.getMessage());
        },
        materializer);
  }

  /**
   * A late failure is an error document. There, SDKs retry InternalError but not
   * ServiceUnavailable.
   */
  static CompletionStage<HttpResponse> ofCompletion(
      CompletionStage<HttpResponse> reply, Materializer materializer) {
    return keepAlive(
        reply,
        error ->
            (error.error() == S3Error.SERVICE_UNAVAILABLE
                    ? S3Error.INTERNAL_ERROR.exception(error.getMessage())
                    : error)
                .reply(""),
        materializer);
  }

  /** Replies at once, for a body that may begin with spaces and reports its own failures. */
  static HttpResponse afterSpaces(ContentType type, CompletionStage<ByteString> body) {
    return StreamedReply.chunked(
            type,
            Source.completionStage(body)
                .keepAlive(MAX_SILENCE, () -> SPACES)
                .flatMapConcat(StreamedReply::pieces))
        .addHeader(UNBUFFERED);
  }

  /** Returns a reply with a strict XML entity unchanged if it is ready within a second. */
  private static CompletionStage<HttpResponse> keepAlive(
      CompletionStage<HttpResponse> reply,
      Function<S3Exception, HttpResponse> onLateError,
      Materializer materializer) {
    return Source.completionStage(reply)
        .keepAlive(
            MAX_SILENCE, () -> early(reply.thenApply(SpooledContent::unlessRefused), onLateError))
        .runWith(Sink.head(), materializer);
  }

  private static HttpResponse early(
      CompletionStage<HttpResponse> reply, Function<S3Exception, HttpResponse> onLateError) {
    CompletionStage<Optional<S3Exception>> error =
        reply.handle((result, failure) -> Optional.ofNullable(failure).map(SlowReply::error));
    Source<ByteString, NotUsed> root =
        Source.completionStage(
                reply.exceptionallyCompose(
                    failure -> error.thenApply(it -> onLateError.apply(it.orElseThrow()))))
            .map(SlowReply::withoutDeclaration)
            .keepAlive(MAX_SILENCE, () -> SPACES);
    return StreamedReply.chunked(
            S3Replies.XML, Source.single(ByteString.fromString(XmlWriter.DECLARATION)).concat(root))
        .addHeader(UNBUFFERED)
        .addAttribute(
            AccessRecord.LATE_ERROR,
            new AccessRecord.LateError(error.thenApply(it -> it.map(late -> late.error().code()))));
  }

  private static S3Exception error(Throwable failure) {
    Optional<S3Exception> known = S3Failures.translate(failure);
    String message = "A copy or completion failed after its reply had begun";
    known.ifPresentOrElse(
        it -> LOG.warn("{}: {}: {}", message, it.error().code(), it.getMessage()),
        () -> LOG.warn(message, failure));
    return known.orElse(S3Error.INTERNAL_ERROR.exception("Internal error; see the node's log."));
  }

  private static ByteString withoutDeclaration(HttpResponse reply) {
    String document = ((HttpEntity.Strict) reply.entity()).getData().utf8String();
    return ByteString.fromString(document.substring(document.indexOf('<', 1)));
  }
}
