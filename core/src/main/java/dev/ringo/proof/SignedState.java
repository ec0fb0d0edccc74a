package dev.ringo.proof;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.ringo.format.Digests;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * A state that a node has signed.
 *
 * @param certificates of the node in PEM, its own first; empty in a cluster that does not encrypt
 * @param signature in hex of {@link #text}; without certificates, its SHA-256
 */
public record SignedState(
    @JsonProperty("state") DomainState state,
    @JsonProperty("certificates") String certificates,
    @JsonProperty("signature") String signature) {

  /** The key that belongs to the certificates. */
  public interface Signer {
    byte[] sign(byte[] text);
  }

  public static SignedState of(DomainState state, String certificates, Signer signer) {
    byte[] text = new SignedState(state, certificates, "").text();
    return new SignedState(state, certificates, Hex.of(signer.sign(text)));
  }

  public static SignedState unsigned(DomainState state) {
    return of(state, "", text -> Digests.sha256().digest(text));
  }

  /** Returns the signed bytes: the text of the state, and the SHA-256 of the certificates. */
  public byte[] text() {
    byte[] digest = Digests.sha256().digest(certificates.getBytes(StandardCharsets.UTF_8));
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    text.writeBytes(state.text());
    text.writeBytes(("certificates " + Hex.of(digest) + "\n").getBytes(StandardCharsets.US_ASCII));
    return text.toByteArray();
  }

  @JsonIgnore
  public boolean isSigned() {
    return !certificates.isEmpty();
  }

  public byte[] signatureBytes() {
    return Hex.bytes("signature", signature);
  }

  /** Whether an unsigned state is unchanged, by its SHA-256. */
  public boolean hasDigest() {
    return signature.equals(Hex.of(Digests.sha256().digest(text())));
  }
}
