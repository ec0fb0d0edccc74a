package dev.ringo.http.s3.api;

import akka.NotUsed;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.Materializer;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.xml.XmlWriter;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the connection of a long copy or completion alive, as S3 does: the status 200 is sent
 * early, and spaces follow until the body has the result or an error. The result's headers are lost
 * then.
 */
final class SlowReply {

  private static final Logger LOG = LoggerFactory.getLogger(SlowReply.class);

  /** Several, as curl in the AWS SDK for C++ counts less than a byte per second as silence. */
  private static final ByteString SPACES = ByteString.fromString(" ".repeat(16));

  /** That SDK, and so pyarrow, gives up after 3 seconds. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(1);

  private SlowReply() {}

  /** Returns a reply with a strict XML entity unchanged if it is ready within a second. */
  static CompletionStage<HttpResponse> keepAlive(
      CompletionStage<HttpResponse> reply, Materializer materializer) {
    return Source.completionStage(reply)
        .keepAlive(MAX_SILENCE, () -> early(reply))
        .runWith(Sink.head(), materializer);
  }

  private static HttpResponse early(CompletionStage<HttpResponse> reply) {
    Source<ByteString, NotUsed> root =
        Source.completionStage(reply.exceptionally(SlowReply::error))
            .map(SlowReply::withoutDeclaration)
            .keepAlive(MAX_SILENCE, () -> SPACES);
    return StreamedReply.chunked(
            S3Replies.XML, Source.single(ByteString.fromString(XmlWriter.DECLARATION)).concat(root))
        // Otherwise nginx holds the spaces back.
        .addHeader(RawHeader.create("X-Accel-Buffering", "no"));
  }

  private static HttpResponse error(Throwable failure) {
    LOG.warn("A copy or completion failed after its reply had begun", failure);
    return S3Failures.translate(failure)
        .orElse(S3Error.INTERNAL_ERROR.exception("Internal error; see the node's log."))
        .reply("");
  }

  private static ByteString withoutDeclaration(HttpResponse reply) {
    String document = ((HttpEntity.Strict) reply.entity()).getData().utf8String();
    return ByteString.fromString(document.substring(document.indexOf('<', 1)));
  }
}
