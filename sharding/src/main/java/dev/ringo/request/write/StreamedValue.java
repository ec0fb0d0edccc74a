package dev.ringo.request.write;

import akka.util.ByteString;
import dev.ringo.model.Failure;
import dev.ringo.model.PutResult;
import dev.ringo.model.ValueLimits;
import dev.ringo.storage.blob.IncomingBlob;
import dev.ringo.storage.blob.SpooledBlob;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Collects a value in memory, or in a file once it is a blob. Thread-safe; any call may block. */
final class StreamedValue {
  interface Spool {
    IncomingBlob open() throws IOException;
  }

  private final ValueLimits limits;
  private final Spool spool;
  private final Failure tooLarge;
  private final Function<IOException, Failure> notSpooled;
  private ByteString inline = ByteString.emptyByteString();
  private Optional<IncomingBlob> file = Optional.empty();
  private Optional<Failure> failure = Optional.empty();
  private long length;
  private boolean isClosed;

  StreamedValue(
      ValueLimits limits,
      Spool spool,
      Failure tooLarge,
      Function<IOException, Failure> notSpooled) {
    this.limits = limits;
    this.spool = spool;
    this.tooLarge = tooLarge;
    this.notSpooled = notSpooled;
  }

  /** Returns false if the value can no longer be put. */
  synchronized boolean add(ByteString bytes) {
    length += bytes.size();
    if (length > limits.max()) {
      failure = Optional.of(tooLarge);
    } else if (!isClosed && failure.isEmpty()) {
      inline = inline.concat(bytes);
      if (length > limits.inline()) {
        flush();
      }
    }
    return failure.isEmpty();
  }

  private void flush() {
    try {
      if (file.isEmpty()) {
        file = Optional.of(spool.open());
      }
      for (ByteBuffer part : inline.getByteBuffers()) {
        file.get().add(part);
      }
      inline = ByteString.emptyByteString();
    } catch (IOException e) {
      failure = Optional.of(notSpooled.apply(e));
    }
  }

  synchronized CompletionStage<PutResult> put(
      Function<byte[], CompletionStage<PutResult>> putInline,
      Function<SpooledBlob, CompletionStage<PutResult>> putBlob) {
    if (failure.isPresent()) {
      return CompletableFuture.completedFuture(new PutResult.NotStored(failure.get()));
    } else if (file.isEmpty()) {
      return putInline.apply(inline.toArray());
    }
    try {
      SpooledBlob blob = file.get().finish();
      file = Optional.empty();
      return putBlob.apply(blob);
    } catch (IOException e) {
      return CompletableFuture.completedFuture(new PutResult.NotStored(notSpooled.apply(e)));
    }
  }

  /** Deletes the file, unless it was put. */
  synchronized void close() {
    isClosed = true;
    file.ifPresent(IncomingBlob::drop);
  }
}
