package dev.ringo.http.s3.exchange;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RequestEntity;
import akka.http.scaladsl.model.ContentType;
import akka.http.scaladsl.model.HttpEntity.Chunk;
import akka.http.scaladsl.model.HttpEntity.ChunkStreamPart;
import akka.http.scaladsl.model.HttpEntity.Chunked;
import akka.http.scaladsl.model.HttpEntity.LastChunk;
import akka.http.scaladsl.model.HttpHeader;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.SpooledBlob;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import scala.jdk.javaapi.CollectionConverters;

/** Receives content into memory or a file, and releases the file if storing it fails. */
public final class SpooledContent {

  private static final int SERVER_ERROR = 500;

  private SpooledContent() {}

  /** Receives a request's body. Fails with an {@link S3Exception} if it is refused. */
  public static CompletionStage<HttpResponse> receive(
      Uploads uploads,
      HttpRequest request,
      Uploads.Coding coding,
      DomainName domain,
      Uploads.Store store) {
    Uploads.Store releasing =
        upload ->
            completedFuture(upload)
                .thenCompose(store::store)
                .whenComplete(
                    (reply, failure) -> {
                      if (failure != null) {
                        upload.file().ifPresent(file -> release(uploads, file, failure));
                      }
                    });
    return uploads
        .receive(request, coding, domain, releasing)
        .thenApply(SpooledContent::unlessRefused);
  }

  /** Receives a stream like a request's body. Fails as the stream does. */
  public static CompletionStage<HttpResponse> receive(
      Uploads uploads,
      Source<ByteString, ?> bytes,
      OptionalLong length,
      DomainName domain,
      Uploads.Store store) {
    AtomicReference<Throwable> cause = new AtomicReference<>();
    Source<ByteString, ?> observed =
        bytes.mapError(
            Throwable.class,
            failure -> {
              cause.set(failure);
              return failure;
            });
    RequestEntity entity = entityOf(observed);
    Uploads.Coding identity = new Uploads.Coding(length, UnaryOperator.identity());
    return receive(uploads, HttpRequest.PUT("/").withEntity(entity), identity, domain, store)
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(Objects.requireNonNullElse(cause.get(), failure)));
  }

  /** Returns a body that counts as complete if the stream ends without a failure. */
  public static RequestEntity entityOf(Source<ByteString, ?> bytes) {
    Source<ChunkStreamPart, Object> chunks =
        bytes
            .filter(part -> !part.isEmpty())
            .<ChunkStreamPart>map(part -> new Chunk(part, ""))
            .concat(
                Source.single(
                    new LastChunk(
                        "", CollectionConverters.asScala(List.<HttpHeader>of()).toList())))
            .mapMaterializedValue(any -> NotUsed.getInstance());
    return new Chunked((ContentType) ContentTypes.APPLICATION_OCTET_STREAM, chunks.asScala());
  }

  private static void release(Uploads uploads, SpooledBlob file, Throwable failure) {
    if (S3Exception.causing(failure)
        .filter(known -> known.error().status() < SERVER_ERROR)
        .isPresent()) {
      uploads.discard(file);
    } else {
      // The put may still succeed and need the file, which is left to the orphan cleaner.
      file.listener().onEnd();
    }
  }

  /** Returns a reply, or throws the S3 error for a refusal of the gateway. */
  public static HttpResponse unlessRefused(HttpResponse reply) {
    Optional<Refusal> refusal = reply.getAttribute(Refusal.ATTRIBUTE);
    if (refusal.isPresent()) {
      throw S3Exception.of(refusal.get());
    }
    return reply;
  }
}
