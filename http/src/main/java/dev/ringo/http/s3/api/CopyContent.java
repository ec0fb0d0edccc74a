package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.format.BlobRef;
import dev.ringo.format.Digests;
import dev.ringo.http.exchange.BlobDownload;
import dev.ringo.http.exchange.ByteRange;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.http.s3.exchange.Checksum;
import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.exchange.ContentStream;
import dev.ringo.http.s3.exchange.ContentStream.Verified;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.SpooledContent;
import dev.ringo.model.ReadException;
import dev.ringo.model.Value;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.PartList;
import dev.ringo.objects.UploadedPart;
import dev.ringo.request.object.Content;
import dev.ringo.request.object.ObjectLog;
import dev.ringo.request.object.PartReader;
import dev.ringo.ring.DomainName;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The bytes of a copy. If they are whole stored values, the replicas copy the blobs by themselves,
 * and this node reads those only for a digest that is not known. Any other range is streamed like
 * an upload.
 *
 * @param algorithm of the checksum that the copy gets
 * @param hasEtag whether the copy has its ETag already, so that its parts need not be read for one
 */
record CopyContent(
    GatewayContext context,
    CopySource source,
    ByteRange range,
    Optional<ChecksumAlgorithm> algorithm,
    boolean hasEtag) {

  /** The number of parts that are looked up or copied at once. */
  private static final int PARALLELISM = 4;

  /** A digest that is known, or else results from the bytes that {@code pending} gets. */
  private record Digest<T>(Optional<MessageDigest> pending, Supplier<T> result) {
    static <T> Digest<T> known(T value) {
      return new Digest<>(Optional.empty(), () -> value);
    }

    static <T> Digest<T> computed(MessageDigest digest, Function<byte[], T> result) {
      return new Digest<>(Optional.of(digest), () -> result.apply(digest.digest()));
    }
  }

  /**
   * Stores the bytes in a bucket, within the limits of an upload.
   *
   * @param asOne stores them as one value
   * @param inPieces stores them as several
   */
  CompletionStage<HttpResponse> store(
      DomainName bucket,
      BiFunction<Content, Verified, CompletionStage<HttpResponse>> asOne,
      Function<SplitWrite.Cutter, CompletionStage<HttpResponse>> inPieces) {
    boolean isTooLargeForOne = Segments.areNeeded(context, range.length());
    return wholeValues()
        .thenCompose(
            values -> {
              if (values.isEmpty()) {
                return isTooLargeForOne
                    ? inPieces.apply(SplitWrite.cutter(context, bucket, stream()))
                    : receive(bucket, asOne);
              }
              source.caller().charge(range.length());
              return digestsOf(values)
                  .thenCompose(
                      digests ->
                          values.size() == 1
                              ? asOne.apply(Content.copyOf(values.get(0)), digests)
                              : inPieces.apply(anySize -> piecesOf(values, digests)));
            });
  }

  private boolean isWholeObject() {
    return range.length() == source.version().size();
  }

  /** Returns the stored values that make up the range; none if it has to be streamed. */
  private CompletionStage<List<Value>> wholeValues() {
    ObjectLog log = context.objects().log();
    Value object = source.object().value();
    boolean isSmall = range.length() <= context.client().limits().inline();
    if (object.multipart().isEmpty()) {
      boolean canCopy = isSmall ? object.isInline() : log.canCopy(object.length());
      return completedFuture(isWholeObject() && canCopy ? List.of(object) : List.of());
    } else if (isSmall) {
      return completedFuture(List.of());
    }
    PartReader reader = log.parts(object.multipart().get());
    return Source.completionStage(reader.list())
        .map(parts -> parts.between(range.from(), range.to()))
        .filter(this::canBeParts)
        .mapConcat(items -> items)
        .mapAsync(PARALLELISM, reader::find)
        .runWith(Sink.seq(), context.materializer());
  }

  /** Whether parts of the source fill the range exactly, and an upload would accept their sizes. */
  private boolean canBeParts(List<PartList.Item> items) {
    return items.stream().mapToLong(PartList.Item::size).sum() == range.length()
        && items.stream()
            .allMatch(
                item ->
                    context.objects().log().canCopy(item.size())
                        && (item.size() >= UploadedPart.MIN_BYTES || item.end() == range.to()));
  }

  private SplitWrite.Pieces piecesOf(List<Value> values, Verified digests) {
    return new SplitWrite.Pieces() {
      @Override
      public CompletionStage<Segments.Total> forEach(Function<Content, CompletionStage<?>> store) {
        return forEach(1, store);
      }

      @Override
      public CompletionStage<Segments.Total> forEachInParallel(
          Function<Content, CompletionStage<?>> store) {
        return forEach(PARALLELISM, store);
      }

      private CompletionStage<Segments.Total> forEach(
          int parallelism, Function<Content, CompletionStage<?>> store) {
        return Source.from(values)
            .mapAsync(parallelism, it -> store.apply(Content.copyOf(it)).thenApply(any -> it))
            .run(context.materializer())
            .thenApply(done -> new Segments.Total(range.length(), digests));
      }
    };
  }

  private CompletionStage<Verified> digestsOf(List<Value> values) {
    Optional<Value> only = values.size() == 1 ? Optional.of(values.get(0)) : Optional.empty();
    Digest<byte[]> md5 = hasEtag && only.isEmpty() ? Digest.known(new byte[0]) : md5(only);
    Digest<Optional<Checksum>> checksum = checksum(only);
    CompletionStage<?> read =
        md5.pending().isEmpty() && checksum.pending().isEmpty()
            ? completedFuture(null)
            : read(md5, checksum)
                .idleTimeout(context.bodies().timeout())
                .mapError(Throwable.class, CopyContent::errorOf)
                .run(context.materializer());
    return read.thenApply(done -> new Verified(md5.result().get(), checksum.result().get()));
  }

  private CompletionStage<HttpResponse> receive(
      DomainName bucket, BiFunction<Content, Verified, CompletionStage<HttpResponse>> store) {
    long max = context.client().limits().max();
    if (range.length() > max) {
      throw S3Error.ENTITY_TOO_LARGE.exception(
          "One request can copy at most " + max + " bytes. Copy the object in smaller parts.");
    }
    Digest<Optional<Checksum>> checksum = checksum(Optional.empty());
    return SpooledContent.receive(
        new Uploads(context),
        asUpload(read(checksum)),
        OptionalLong.of(range.length()),
        bucket,
        upload -> {
          Content content = new Content(upload.bytes(), upload.file());
          byte[] md5 = HexFormat.of().parseHex(content.md5());
          return store.apply(content, new Verified(md5, checksum.result().get()));
        });
  }

  private ContentStream stream() {
    Digest<byte[]> md5 = md5(Optional.empty());
    Digest<Optional<Checksum>> checksum = checksum(Optional.empty());
    return new ContentStream(
        asUpload(read(md5, checksum)),
        () -> new Verified(md5.result().get(), checksum.result().get()));
  }

  private Source<ByteString, ?> asUpload(Source<ByteString, ?> bytes) {
    return bytes
        .mapError(Throwable.class, CopyContent::errorOf)
        .map(
            data -> {
              source.caller().charge(data.size());
              return data;
            });
  }

  private static S3Exception errorOf(Throwable failure) {
    return S3Exception.of(ReadException.failureOf(failure));
  }

  /** Streams the range, each block of which is verified, through the digests that are not known. */
  private Source<ByteString, ?> read(Digest<?>... digests) {
    List<MessageDigest> pending = Stream.of(digests).flatMap(it -> it.pending().stream()).toList();
    return BlobDownload.of(context, source.object().value(), range)
        .map(
            data -> {
              pending.forEach(digest -> data.getByteBuffers().forEach(digest::update));
              return data;
            });
  }

  /** The ETag of a multipart upload is no MD5, but that of a {@link SplitWrite} is. */
  private Digest<byte[]> md5(Optional<Value> only) {
    return only.map(value -> Content.copyOf(value).md5())
        .or(
            () ->
                ofWholeObject().flatMap(Attributes::etag).filter(it -> it.matches("[0-9a-f]{32}")))
        .map(hex -> Digest.known(HexFormat.of().parseHex(hex)))
        .orElseGet(() -> Digest.computed(Digests.md5(), digest -> digest));
  }

  private Digest<Optional<Checksum>> checksum(Optional<Value> only) {
    if (algorithm.isEmpty()) {
      return Digest.known(Optional.empty());
    }
    ChecksumAlgorithm wanted = algorithm.get();
    Optional<Attributes> ofPart =
        only.filter(any -> source.object().value().multipart().isPresent())
            .map(part -> Attributes.of(part.metadata()));
    return Stream.concat(ofPart.stream(), ofWholeObject().stream())
        .flatMap(attributes -> ObjectChecksum.of(attributes).stream())
        .filter(sum -> sum.algorithm() == wanted && !sum.value().contains("-"))
        .findFirst()
        .or(() -> only.flatMap(Value::blobLocation).flatMap(it -> checksumOf(it.value(), wanted)))
        .map(sum -> Digest.known(Optional.of(sum)))
        .orElseGet(
            () ->
                Digest.computed(wanted.newDigest(), sum -> Optional.of(Checksum.of(wanted, sum))));
  }

  /** Returns a checksum if it is one of those that every blob has. */
  private static Optional<Checksum> checksumOf(BlobRef blob, ChecksumAlgorithm algorithm) {
    return switch (algorithm) {
      case SHA256 -> Optional.of(Checksum.of(algorithm, blob.sha256()));
      case CRC32 ->
          Optional.of(
              Checksum.of(
                  algorithm, ByteBuffer.allocate(Integer.BYTES).putInt(blob.crc()).array()));
      default -> Optional.empty();
    };
  }

  /** Returns the attributes whose digests describe the range. An import may have set other ones. */
  private Optional<Attributes> ofWholeObject() {
    return Optional.of(source.version().attributes())
        .filter(attributes -> isWholeObject() && attributes.modified().isEmpty());
  }
}
