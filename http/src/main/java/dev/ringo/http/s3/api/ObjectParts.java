package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.headers.RawHeader;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import dev.ringo.http.exchange.ByteRange;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.s3.exchange.Checksum;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.objects.PartList;
import dev.ringo.request.object.PartReader;
import dev.ringo.request.object.StoredObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The parts of a stored object. One that was put whole has a single part. */
record ObjectParts(GatewayContext context, StoredObject object) {

  /**
   * The part that a get asks for.
   *
   * @param count the number of all parts
   * @param checksum the headers with the part's checksum
   */
  record Selected(ByteRange range, int count, List<HttpHeader> checksum) {}

  private static final int PARALLELISM = 16;

  /** Returns the request's part; empty for the whole object. Parts count from 1, without gaps. */
  CompletionStage<Optional<Selected>> select(S3Request request) {
    Optional<Integer> number = request.parameter("partNumber").map(Arguments::partNumber);
    if (number.isEmpty()) {
      return completedFuture(Optional.empty());
    }
    if (request.header("range").isPresent()) {
      throw S3Error.INVALID_REQUEST.exception("A request cannot have both Range and partNumber.");
    }
    Optional<PartReader> reader = reader();
    if (reader.isEmpty()) {
      checkExists(number.get(), 1);
      return completedFuture(Optional.empty());
    }
    return reader
        .get()
        .list()
        .thenCompose(
            parts -> {
              int count = parts.parts().size();
              checkExists(number.get(), count);
              PartList.Part item = parts.parts().get(number.get() - 1);
              ByteRange range = new ByteRange(item.offset(), item.last().end());
              return checksumOf(reader.get(), item)
                  .thenApply(
                      sum ->
                          Optional.of(
                              new Selected(
                                  range, count, sum.map(this::headers).orElse(List.of()))));
            });
  }

  private static void checkExists(int number, int count) {
    if (number > count) {
      throw S3Error.INVALID_PART.exception("The object's last part is number " + count + ".");
    }
  }

  private List<HttpHeader> headers(Checksum ofPart) {
    return List.of(
        ofPart.header(),
        RawHeader.create(UploadChecksum.TYPE, ObjectChecksum.typeOf(checksum().orElseThrow())));
  }

  /** Adds the element ObjectParts, if the object was uploaded in parts. */
  CompletionStage<XmlWriter> write(S3Request request, XmlWriter xml) {
    PartPage page = PartPage.of(name -> request.header("x-amz-" + name));
    return reader()
        .map(reader -> reader.list().thenCompose(parts -> write(reader, parts, page, xml)))
        .orElse(completedFuture(xml));
  }

  private CompletionStage<XmlWriter> write(
      PartReader reader, PartList parts, PartPage page, XmlWriter xml) {
    xml.start("ObjectParts").add("PartsCount", parts.parts().size());
    return Source.from(page.select(parts.parts(), PartList.Part::number, xml))
        .mapAsync(
            PARALLELISM, item -> checksumOf(reader, item).thenApply(sum -> Pair.create(item, sum)))
        .runForeach(
            part -> {
              xml.start("Part")
                  .add("PartNumber", part.first().number())
                  .add("Size", part.first().size());
              ObjectChecksum.writeOfPart(xml, part.second()).end();
            },
            context.materializer())
        .thenApply(done -> xml.end());
  }

  private CompletionStage<Optional<Checksum>> checksumOf(PartReader reader, PartList.Part part) {
    return checksum().isEmpty()
        ? completedFuture(Optional.empty())
        : reader.describe(part.last()).thenApply(it -> ObjectChecksum.of(it.attributes()));
  }

  private Optional<Checksum> checksum() {
    return ObjectChecksum.of(object.version().attributes());
  }

  /** Ignores the parts of a {@link SplitWrite}, whose ETag has no part count. */
  private Optional<PartReader> reader() {
    return object
        .value()
        .multipart()
        .filter(parts -> object.version().etag().contains("-"))
        .map(context.objects().log()::parts);
  }
}
