package dev.ringo.http.s3.signing;

import akka.util.ByteString;
import akka.util.ByteStringBuilder;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes an {@code aws-chunked} body without buffering its chunks. So its output may be used only
 * after {@link #finish}. Throws S3 errors. Not thread-safe.
 *
 * <pre>
 *   HEX-SIZE[;chunk-signature=HEX] CRLF DATA CRLF     any number of times
 *   0[;chunk-signature=HEX] CRLF
 *   [NAME:VALUE CRLF [x-amz-trailer-signature:HEX CRLF]] CRLF
 * </pre>
 */
final class AwsChunkedDecoder {

  private static final int MAX_TEXT_BYTES = 1024;
  private static final String TRAILER_SIGNATURE = "x-amz-trailer-signature";
  private static final Pattern HEADER =
      Pattern.compile("(\\p{XDigit}{1,15})(?:;chunk-signature=(\\p{XDigit}{64}))?\r\n");

  private enum State {
    HEADER,
    DATA,
    DATA_END,
    TRAILER
  }

  private final boolean isSigned;
  private final Optional<SignatureChain> chain;
  private final StringBuilder text = new StringBuilder();
  private State state = State.HEADER;
  private long remaining;
  private String signature;

  /** Creates a decoder. Signatures are verified only with a chain, which needs a secret. */
  AwsChunkedDecoder(boolean isSigned, Optional<SignatureChain> chain) {
    this.isSigned = isSigned;
    this.chain = chain;
  }

  /** Returns the data in the next bytes of the body. */
  ByteString decode(ByteString bytes) {
    ByteStringBuilder decoded = new ByteStringBuilder();
    int offset = 0;
    while (offset < bytes.size()) {
      if (state == State.DATA) {
        ByteString data =
            bytes.slice(offset, offset + (int) Math.min(remaining, bytes.size() - offset));
        chain.ifPresent(signatures -> signatures.add(data));
        decoded.append(data);
        offset += data.size();
        remaining -= data.size();
        state = remaining == 0 ? State.DATA_END : State.DATA;
      } else {
        addText((char) (bytes.apply(offset++) & 0xff));
      }
    }
    return decoded.result();
  }

  private void addText(char next) {
    require(text.length() < MAX_TEXT_BYTES);
    text.append(next);
    if (next != '\n' || state == State.TRAILER) {
      return;
    }
    if (state == State.HEADER) {
      Matcher header = HEADER.matcher(text);
      require(header.matches() && isSigned == (header.group(2) != null));
      remaining = Long.parseLong(header.group(1), 16);
      signature = header.group(2);
      state = remaining == 0 ? State.TRAILER : State.DATA;
    } else {
      require("\r\n".contentEquals(text));
      state = State.HEADER;
    }
    if (remaining == 0) {
      chain.ifPresent(signatures -> signatures.endChunk(signature));
    }
    text.setLength(0);
  }

  /** Ends the body, which must have exactly the announced trailer, and returns that one's value. */
  Optional<String> finish(Optional<String> trailer) {
    require(state == State.TRAILER);
    // Clients differ in their line ends and blank lines here.
    List<String> lines = text.toString().lines().filter(line -> !line.isEmpty()).toList();
    int expected = trailer.isEmpty() ? 0 : isSigned ? 2 : 1;
    if (lines.size() != expected) {
      throw wrongTrailer();
    }
    return trailer.map(
        name -> {
          String value = valueOf(name, lines.get(0));
          chain.ifPresent(
              signatures ->
                  signatures.endTrailer(name, value, valueOf(TRAILER_SIGNATURE, lines.get(1))));
          return value;
        });
  }

  private static String valueOf(String name, String line) {
    if (!line.regionMatches(true, 0, name + ":", 0, name.length() + 1)) {
      throw wrongTrailer();
    }
    return line.substring(name.length() + 1).trim();
  }

  private static S3Exception wrongTrailer() {
    return S3Error.MALFORMED_TRAILER.exception(
        "The body does not end with the trailer that x-amz-trailer announces.");
  }

  private static void require(boolean isValid) {
    if (!isValid) {
      throw S3Error.INCOMPLETE_BODY.exception("The aws-chunked body is malformed or ends early.");
    }
  }
}
