package dev.ringo.http.exchange;

import akka.util.ByteString;
import dev.ringo.replica.blob.BlobFileReader;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/**
 * Takes the direct buffers of one connection's reply past Akka HTTP, which accepts only bytes on
 * the heap. It gets a placeholder of the same length for each, and passes the pieces of a body with
 * a known length on as they are. Thread-safe.
 */
public final class DirectPieces implements AutoCloseable {
  private static final byte[] BLANK = new byte[BlobFileReader.PIECE_BYTES];

  private record Piece(ByteString placeholder, ByteBuf bytes) {}

  private final Queue<Piece> pieces = new ArrayDeque<>();
  private boolean isClosed;

  /** Takes over a buffer of a {@link BlobFileReader}, and returns its placeholder. */
  synchronized ByteString add(ByteBuf bytes) {
    Piece piece = new Piece(ByteString.fromArrayUnsafe(BLANK, 0, bytes.readableBytes()), bytes);
    if (isClosed) {
      bytes.release();
      throw new IllegalStateException("the connection is closed");
    }
    pieces.add(piece);
    return piece.placeholder();
  }

  /**
   * Returns the buffer for a piece of the output that is a placeholder. The caller must release it.
   */
  @SuppressWarnings("ReferenceEquality")
  public synchronized Optional<ByteBuf> take(ByteString output) {
    for (Piece piece : pieces) {
      if (piece.placeholder() == output) {
        if (piece != pieces.element()) {
          throw new IllegalStateException("a piece of a reply was lost");
        }
        return Optional.of(pieces.remove().bytes());
      }
    }
    return Optional.empty();
  }

  /** Releases the buffers whose placeholders have not arrived. */
  @Override
  public synchronized void close() {
    isClosed = true;
    pieces.forEach(it -> it.bytes().release());
    pieces.clear();
  }
}
