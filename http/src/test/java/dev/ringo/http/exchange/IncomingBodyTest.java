package dev.ringo.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpResponse;
import akka.util.ByteString;
import dev.ringo.format.EntryId;
import dev.ringo.model.ValueLimits;
import dev.ringo.storage.blob.BlobFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bodies that arrive in pieces of any size. */
final class IncomingBodyTest {

  private static final int INLINE = 100_000;

  @TempDir private Path directory;

  private final ByteBudget budget = new ByteBudget(2 * IncomingBody.SPOOL_CHARGE);
  private final CompletableFuture<Uploads.Upload> stored = new CompletableFuture<>();

  private IncomingBody body(ByteBudget charged) throws IOException {
    BlobFiles files = new BlobFiles(directory);
    files.clearIncoming();
    return new IncomingBody(
        OptionalLong.empty(),
        new ValueLimits(3 * INLINE, INLINE),
        0,
        Charge.to(charged),
        () -> files.receive(new EntryId(7)));
  }

  private static byte[] add(IncomingBody body, int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) (i * 31);
      assertThat(body.add(ByteString.fromArray(bytes, i, 1))).isTrue();
    }
    return bytes;
  }

  /** Ends a complete body. Checks the number of bytes that are charged for it then. */
  private int end(IncomingBody body, ByteBudget charged, long expected) {
    return body.finish(
            Optional.empty(),
            upload -> {
              assertThat(charged.used()).isEqualTo(expected);
              stored.complete(upload);
              return CompletableFuture.completedFuture(HttpResponse.create());
            })
        .toCompletableFuture()
        .join()
        .status()
        .intValue();
  }

  @Test
  void tinyPiecesAreHeldAsOneAndChargedForWhatTheyTake() throws IOException {
    IncomingBody body = body(budget);
    byte[] bytes = add(body, INLINE - 10);
    assertThat(budget.used()).isBetween((long) INLINE - 10, 2L * INLINE);
    assertThat(end(body, budget, INLINE - 10)).isEqualTo(200);
    assertThat(stored.join().bytes()).isEqualTo(bytes);
    assertThat(budget.used()).isZero();
  }

  @Test
  void tinyPiecesOfABlobGoIntoAFile() throws IOException {
    // The budget has room for exactly one body.
    ByteBudget one = new ByteBudget(IncomingBody.SPOOL_CHARGE);
    IncomingBody body = body(one);
    byte[] bytes = add(body, INLINE + 10);
    assertThat(end(body, one, IncomingBody.SPOOL_CHARGE)).isEqualTo(200);
    String name = stored.join().file().orElseThrow().value().name();
    assertThat(Files.readAllBytes(directory.resolve("incoming").resolve(name))).isEqualTo(bytes);
    assertThat(one.used()).isZero();
  }

  @Test
  void whatIsChargedIsReleasedIfThereIsNoCapacity() throws IOException {
    ByteBudget small = new ByteBudget(INLINE / 2);
    IncomingBody body = body(small);
    assertThat(body.add(ByteString.fromArray(new byte[10]))).isTrue();
    assertThat(body.add(ByteString.fromArray(new byte[INLINE - 10]))).isFalse();
    assertThat(small.used()).isZero();
    assertThat(end(body, small, 0)).isEqualTo(503);
    assertThat(stored).isNotDone();
  }
}
