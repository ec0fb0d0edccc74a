package dev.ringo.rpc.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;

/** Certificates and private keys in PEM, the text form that OpenSSL writes. */
public final class Pem {

  private Pem() {}

  /** Returns the certificates of a text, and fails if it has none. */
  public static List<X509Certificate> certificates(String text) throws IOException {
    try {
      byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
      List<X509Certificate> found =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(bytes))
              .stream()
              .map(X509Certificate.class::cast)
              .toList();
      if (!found.isEmpty()) {
        return found;
      }
    } catch (CertificateException e) {
      throw new IOException("it has no certificate in PEM: " + e.getMessage(), e);
    }
    throw new IOException("it has no certificate in PEM");
  }

  /**
   * Returns the private key of a text.
   *
   * @param publicKey the matching public key, which names the algorithm
   */
  public static PrivateKey privateKey(String text, PublicKey publicKey) throws IOException {
    return PemBlocks.readPrivateKey(text, publicKey);
  }

  /** Whether a key belongs to a certificate. */
  static boolean matches(PrivateKey key, X509Certificate certificate) {
    byte[] text = {1};
    try {
      return Signatures.verify(certificate, text, Signatures.sign(key, text));
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Returns a certificate or a key as PEM. */
  public static String text(String kind, byte[] bytes) {
    return PemBlocks.write(kind, bytes);
  }
}
