package dev.ringo.http.exchange;

import akka.http.javadsl.model.HttpResponse;
import akka.util.ByteString;
import dev.ringo.format.BlobRef;
import dev.ringo.model.ValueLimits;
import dev.ringo.storage.blob.IncomingBlob;
import dev.ringo.storage.blob.SpooledBlob;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A request body being received into an array or a file. Not thread-safe. */
public final class IncomingBody {

  /** Bytes charged for a complete blob while the replicas fetch it. */
  static final int SPOOL_CHARGE = BlobRef.BLOCK_BYTES;

  private static final int INITIAL_CAPACITY = 4096;
  private static final byte[] NONE = {};

  private static final Logger LOG = LoggerFactory.getLogger(IncomingBody.class);

  /** A function that creates a file for a blob. */
  public interface Files {
    IncomingBlob receive() throws IOException;
  }

  private final ValueLimits limits;
  private final boolean isBlob;
  private final long maxCapacity;
  private final long drainLimit;
  private final Charge charge;
  private final Files files;
  private byte[] held = NONE;
  private IncomingBlob file;
  private long length;
  private long dropped;
  private Refusal refusal;

  /** Creates a body of a declared length. Memory is charged only as bytes arrive. */
  public IncomingBody(
      OptionalLong declared, ValueLimits limits, long drainLimit, Charge charge, Files files) {
    this.limits = limits;
    this.isBlob = declared.orElse(0) > limits.inline();
    this.drainLimit = drainLimit;
    this.charge = charge;
    this.files = files;
    this.maxCapacity = declared.orElse(limits.inline());
  }

  /** Adds bytes. Returns false if the rest of the body need not be read. */
  public boolean add(ByteString part) {
    if (refusal == null) {
      refusal = tryAdd(part);
    }
    if (refusal == null) {
      return true;
    }
    free();
    dropped += part.size();
    return dropped <= drainLimit;
  }

  private Refusal tryAdd(ByteString part) {
    int before = (int) Math.min(length, held.length);
    length += part.size();
    if (length > limits.max()) {
      return tooLarge(limits);
    }
    try {
      if (file == null && !isBlob && length <= limits.inline()) {
        return hold(part, before) ? null : Refusal.TOO_MANY_PUTS;
      }
      if (file == null) {
        file = files.receive();
        file.add(ByteBuffer.wrap(held, 0, before));
        held = NONE;
        charge.hold(0);
      }
      for (ByteBuffer buffer : part.getByteBuffers()) {
        file.add(buffer);
      }
      return null;
    } catch (IOException e) {
      return diskFailure(e);
    }
  }

  private boolean hold(ByteString part, int before) {
    if (length > held.length) {
      long doubled = Math.min(maxCapacity, Math.max(INITIAL_CAPACITY, 2L * before));
      int newCapacity = (int) Math.max(length, doubled);
      if (!charge.hold(newCapacity)) {
        return false;
      }
      held = Arrays.copyOf(held, newCapacity);
    }
    part.copyToArray(held, before);
    return true;
  }

  public static Refusal tooLarge(ValueLimits limits) {
    return new Refusal(
        ErrorCode.VALUE_TOO_LARGE,
        "A value must not exceed " + limits.max() + " bytes. Split it into smaller values.");
  }

  private static Refusal diskFailure(IOException cause) {
    LOG.warn("Failed to receive a value: {}", cause.toString());
    return new Refusal(ErrorCode.FULL, "This node cannot write the value to its disk.");
  }

  /**
   * Stores the body unless it is incomplete or rejected. Releases the charge when the put
   * completes.
   */
  public CompletionStage<HttpResponse> finish(Optional<Refusal> readError, Uploads.Store store) {
    Optional<SpooledBlob> spooled = Optional.empty();
    if (refusal == null) {
      refusal = readError.orElse(null);
    }
    if (refusal == null && file != null) {
      try {
        spooled = Optional.of(file.finish());
        charge.overdraw(SPOOL_CHARGE);
      } catch (IOException e) {
        refusal = diskFailure(e);
      }
    }
    if (refusal != null) {
      free();
      return CompletableFuture.completedFuture(Replies.notStored(refusal.reply()));
    }
    if (file == null && length < held.length) {
      held = Arrays.copyOf(held, (int) length);
      charge.hold(length);
    }
    return CompletableFuture.completedFuture(new Uploads.Upload(held, spooled))
        .thenCompose(store::store)
        .whenComplete((reply, bug) -> charge.close());
  }

  private void free() {
    charge.close();
    held = NONE;
    if (file != null) {
      file.drop();
      file = null;
    }
  }
}
