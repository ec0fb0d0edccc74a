package dev.ringo.http.s3.signing;

import akka.util.ByteString;
import dev.ringo.format.Digests;
import dev.ringo.http.s3.exchange.S3Error;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Verifies the signatures of a body's chunks, each of which covers the previous one. Not
 * thread-safe.
 */
public final class SignatureChain {

  private static final String EMPTY_HASH = SigningKey.hash("");

  private final SigningKey key;
  private final MessageDigest chunk = Digests.sha256();
  private String previous;

  SignatureChain(SigningKey key, String requestSignature) {
    this.key = key;
    this.previous = requestSignature;
  }

  void add(ByteString data) {
    data.getByteBuffers().forEach(chunk::update);
  }

  void endChunk(String signature) {
    verify(signature, "-PAYLOAD", EMPTY_HASH + "\n" + HexFormat.of().formatHex(chunk.digest()));
  }

  void endTrailer(String name, String value, String signature) {
    verify(signature, "-TRAILER", SigningKey.hash(name + ":" + value + "\n"));
  }

  private void verify(String signature, String kind, String hashes) {
    if (!key.verifies(signature, SignatureV4.ALGORITHM + kind, previous + "\n" + hashes)) {
      throw S3Error.SIGNATURE_DOES_NOT_MATCH.exception(
          "The signature of a chunk or of the trailer is wrong.");
    }
    previous = signature;
  }
}
