package dev.ringo.http.s3.signing;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.http.s3.exchange.Checksum;
import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.exchange.S3Body;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.SpooledBlob;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Receives a body within the gateway's limits, and hands it over once it is verified. */
public final class VerifiedBody implements S3Body {

  private static final int SERVER_ERROR = 500;

  private final Uploads uploads;
  private final HttpRequest request;
  private final Map<String, String> headers;
  private final Supplier<Optional<SignatureChain>> chain;
  private volatile boolean isRead;

  /** Creates the body of a request. There is no chain while tokens are off. */
  public VerifiedBody(
      Uploads uploads,
      HttpRequest request,
      Map<String, String> headers,
      Supplier<Optional<SignatureChain>> chain) {
    this.uploads = uploads;
    this.request = request;
    this.headers = headers;
    this.chain = chain;
  }

  /** Whether an operation has begun to read the body. */
  public boolean isRead() {
    return isRead;
  }

  @Override
  public CompletionStage<HttpResponse> object(
      DomainName domain,
      Optional<ChecksumAlgorithm> algorithm,
      Function<Payload, CompletionStage<HttpResponse>> consumer) {
    if (!headers.containsKey("content-length") && !headers.containsKey("transfer-encoding")) {
      throw S3Error.MISSING_CONTENT_LENGTH.exception("An upload needs a Content-Length.");
    }
    BodyVerifier verifier = new BodyVerifier(headers, algorithm, chain);
    return uploads
        .receive(
            request,
            begin(verifier),
            domain,
            upload ->
                CompletableFuture.completedFuture(upload)
                    .thenApply(verifier::verify)
                    .thenCompose(consumer)
                    .whenComplete(
                        (reply, failure) -> {
                          if (failure != null) {
                            upload.file().ifPresent(file -> release(file, failure));
                          }
                        }))
        .thenApply(VerifiedBody::unlessRefused);
  }

  private void release(SpooledBlob file, Throwable failure) {
    if (S3Exception.causing(failure)
        .filter(known -> known.error().status() < SERVER_ERROR)
        .isPresent()) {
      uploads.discard(file);
    } else {
      // The put may still succeed and need the file, which is left to the orphan cleaner.
      file.listener().onEnd();
    }
  }

  @Override
  public CompletionStage<HttpResponse> document(
      int maxBytes, Function<byte[], CompletionStage<HttpResponse>> consumer) {
    return receive(headers, maxBytes, consumer);
  }

  @Override
  public CompletionStage<HttpResponse> partList(
      int maxBytes, Function<byte[], CompletionStage<HttpResponse>> consumer) {
    Map<String, String> claims = new HashMap<>(headers);
    Checksum.in(headers).ifPresent(ofObject -> claims.remove(ofObject.algorithm().header()));
    return receive(claims, maxBytes, consumer);
  }

  private CompletionStage<HttpResponse> receive(
      Map<String, String> claims,
      int maxBytes,
      Function<byte[], CompletionStage<HttpResponse>> consumer) {
    BodyVerifier verifier = new BodyVerifier(claims, Optional.empty(), chain);
    return uploads
        .receive(
            request,
            begin(verifier),
            maxBytes,
            upload -> consumer.apply(verifier.verify(upload).upload().bytes()))
        .thenApply(VerifiedBody::unlessRefused);
  }

  private Uploads.Coding begin(BodyVerifier verifier) {
    isRead = true;
    return new Uploads.Coding(verifier.length(), verifier::decode);
  }

  private static HttpResponse unlessRefused(HttpResponse reply) {
    Optional<Refusal> refusal = reply.getAttribute(Refusal.ATTRIBUTE);
    if (refusal.isPresent()) {
      throw S3Exception.of(refusal.get());
    }
    return reply;
  }
}
