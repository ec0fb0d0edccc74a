package dev.ringo.rpc.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;

/**
 * An invitation to a cluster whose nodes issue their own certificates. A new node requests the CA
 * from the inviting node's gateway, and sends the join token only after that gateway has presented
 * a certificate issued by the CA.
 *
 * @param port the cluster port
 * @param joinToken the join token, which is secret until it expires
 * @param fingerprint fingerprint of the CA certificate
 */
public record Invitation(
    String host, int port, int httpPort, String joinToken, String fingerprint) {

  public static final Duration VALIDITY = Duration.ofHours(1);

  /** The header of the request for the CA. */
  public static final String HEADER = "Ringo-Invitation";

  private static final int FIELDS = 5;

  /** Creates an invitation that is valid for an hour. */
  public static Invitation issue(
      CertificateAuthority authority, String host, int port, int httpPort) throws IOException {
    try {
      return new Invitation(
          host,
          port,
          httpPort,
          authority.joinToken(Instant.now().plus(VALIDITY)),
          CertificateAuthority.fingerprint(authority.certificate()));
    } catch (CertificateException e) {
      throw new IOException(e);
    }
  }

  /** Parses the output of {@link #toString}, or throws an {@link IllegalArgumentException}. */
  public static Invitation parse(String text) {
    String[] fields =
        new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8).split(" ", -1);
    if (fields.length != FIELDS) {
      throw new IllegalArgumentException("it is incomplete");
    }
    return new Invitation(
        fields[0], Integer.parseInt(fields[1]), Integer.parseInt(fields[2]), fields[3], fields[4]);
  }

  /** Encodes the invitation as a single Base64 token. */
  @Override
  public String toString() {
    String fields = String.join(" ", host, "" + port, "" + httpPort, joinToken, fingerprint);
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(fields.getBytes(StandardCharsets.UTF_8));
  }
}
