package dev.ringo.rpc.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;

/**
 * An invitation to a cluster whose nodes make their own certificates. A new node asks the gateway
 * of the inviting one for the authority, and sends the pass only after that gateway has proven to
 * have a certificate of it.
 *
 * @param port for other nodes
 * @param pass a secret until it expires
 * @param fingerprint of the authority's certificate
 */
public record Invitation(String host, int port, int httpPort, String pass, String fingerprint) {

  public static final Duration VALID = Duration.ofHours(1);

  /** The header of the request for the authority. */
  public static final String HEADER = "Ringo-Invitation";

  private static final int FIELDS = 5;

  /** Makes an invitation that is valid for an hour. */
  public static Invitation by(Authority authority, String host, int port, int httpPort)
      throws IOException {
    try {
      return new Invitation(
          host,
          port,
          httpPort,
          authority.pass(Instant.now().plus(VALID)),
          Authority.fingerprint(authority.certificate()));
    } catch (CertificateException e) {
      throw new IOException(e);
    }
  }

  /** Parses the written form, or throws an {@link IllegalArgumentException}. */
  public static Invitation parse(String text) {
    String[] fields =
        new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8).split(" ", -1);
    if (fields.length != FIELDS) {
      throw new IllegalArgumentException("it is incomplete");
    }
    return new Invitation(
        fields[0], Integer.parseInt(fields[1]), Integer.parseInt(fields[2]), fields[3], fields[4]);
  }

  /** Returns the invitation as one word. */
  @Override
  public String toString() {
    String fields = String.join(" ", host, "" + port, "" + httpPort, pass, fingerprint);
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(fields.getBytes(StandardCharsets.UTF_8));
  }
}
