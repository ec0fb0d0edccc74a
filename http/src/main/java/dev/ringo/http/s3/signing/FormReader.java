package dev.ringo.http.s3.signing;

import static dev.ringo.http.s3.signing.FormParser.malformed;

import akka.Done;
import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.Attributes;
import akka.stream.Materializer;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.http.exchange.BodyLimits;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.StreamedBody;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.signing.FormParser.Event;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Reads a {@code multipart/form-data} body: its fields into memory, and then its file as a stream.
 * Later fields are ignored, as in S3. Its steps run one after the other.
 */
final class FormReader {

  /** The limits on what a sender without credentials can make a node keep. */
  private static final int MAX_FIELD_BYTES = 32 * 1024;

  private static final int MAX_FIELDS = 128;

  private final FormParser parser;
  private final SinkQueueWithCancel<Event> events;
  private final Map<String, ByteString> fields = new HashMap<>();
  private String field = "";
  private int fieldBytes;
  private String fileName = "";

  FormReader(StreamedBody body, String contentType, Materializer materializer) {
    this.parser = new FormParser(contentType);
    this.events =
        body.parts()
            .mapError(Throwable.class, failure -> S3Exception.of(body.failure()))
            .mapConcat(parser::parse)
            .runWith(Sink.<Event>queue().addAttributes(Attributes.inputBuffer(1, 1)), materializer);
  }

  private Source<Event, NotUsed> rest() {
    return Source.unfoldAsync(
        events,
        queue ->
            queue
                .pull()
                .thenApply(
                    next -> {
                      if (next.isEmpty()) {
                        parser.finish();
                      }
                      return next.map(event -> Pair.create(queue, event));
                    }));
  }

  /** Reads up to the file, and returns the fields by their lower-case names. */
  CompletionStage<Map<String, String>> fields(Duration timeout, Materializer materializer) {
    return Source.unfoldAsync(
            events,
            queue ->
                queue
                    .pull()
                    .thenApply(
                        next ->
                            add(next.orElseThrow(() -> malformed("The form has no field 'file'.")))
                                ? Optional.of(Pair.create(queue, Done.done()))
                                : Optional.empty()))
        .completionTimeout(timeout)
        .mapError(TimeoutException.class, late -> S3Exception.of(Refusal.TOO_SLOW))
        .run(materializer)
        .thenApply(
            done ->
                fields.entrySet().stream()
                    .filter(it -> !it.getKey().isEmpty())
                    .collect(
                        Collectors.toMap(Map.Entry::getKey, it -> it.getValue().utf8String())));
  }

  /** Returns false at the start of the file. */
  private boolean add(Event event) {
    if (event.start().isPresent()) {
      field = event.start().get().name().toLowerCase(Locale.ROOT);
      fieldBytes += field.length();
      if (field.equals("file")) {
        fileName = event.start().get().fileName();
        return false;
      } else if (fields.containsKey(field)) {
        throw S3Error.INVALID_ARGUMENT.exception("The field '" + field + "' must not be repeated.");
      }
    }
    fieldBytes += event.bytes().size();
    if (fieldBytes > MAX_FIELD_BYTES || fields.size() > MAX_FIELDS) {
      throw malformed(
          "At most %s fields with %s bytes can precede the field 'file'."
              .formatted(MAX_FIELDS, MAX_FIELD_BYTES));
    }
    fields.put(
        field,
        fields.getOrDefault(field, ByteString.emptyByteString()).concat(event.bytes()).compact());
    return true;
  }

  /** Returns the name of the file without its directory. */
  String fileName() {
    return fileName.substring(Math.max(fileName.lastIndexOf('/'), fileName.lastIndexOf('\\')) + 1);
  }

  /** Streams the file. The stream ends only with a complete form. */
  Source<ByteString, NotUsed> file() {
    AtomicLong bytesAfter = new AtomicLong();
    return rest()
        .filter(
            event -> {
              boolean isAfter = event.start().isPresent() || bytesAfter.get() > 0;
              if (isAfter && bytesAfter.addAndGet(1L + event.bytes().size()) > MAX_FIELD_BYTES) {
                throw malformed("A form can have only one file, at its end.");
              }
              return !isAfter;
            })
        .map(Event::bytes);
  }

  /**
   * Discards some more of the body, so that the client gets to see an error, and then stops
   * reading.
   */
  CompletionStage<?> close(BodyLimits limits, Materializer materializer) {
    return rest()
        .limitWeighted(limits.drain(), event -> (long) event.bytes().size())
        .completionTimeout(limits.timeout())
        .run(materializer)
        .handle(
            (done, failure) -> {
              events.cancel();
              return Done.done();
            });
  }
}
