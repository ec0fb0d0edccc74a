package dev.ringo.rpc.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Certificates and private keys in PEM, the text form that OpenSSL writes. */
public final class Pem {

  private static final Pattern KEY =
      Pattern.compile("-----BEGIN ([A-Z ]*)PRIVATE KEY-----([^-]+)-----END");

  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte[] VERSION = {0x02, 0x01, 0x00};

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
    Matcher block = KEY.matcher(text);
    if (!block.find()) {
      throw new IOException("it has no private key in PEM");
    }
    String kind = block.group(1).strip();
    if (kind.equals("ENCRYPTED") || block.group(2).contains("ENCRYPTED")) {
      throw new IOException("the key has a password: 'openssl pkey' writes it without");
    }
    try {
      byte[] bytes = Base64.getMimeDecoder().decode(block.group(2));
      return KeyFactory.getInstance(publicKey.getAlgorithm())
          .generatePrivate(
              new PKCS8EncodedKeySpec(kind.isEmpty() ? bytes : pkcs8(bytes, publicKey)));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(
          "it has no %s key, as the certificate has".formatted(publicKey.getAlgorithm()), e);
    }
  }

  /** Whether a key belongs to a certificate. */
  static boolean fits(PrivateKey key, X509Certificate certificate) {
    byte[] text = {1};
    try {
      return Signatures.isBy(certificate, text, Signatures.sign(key, text));
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Returns a certificate or a key as PEM. */
  public static String text(String kind, byte[] bytes) {
    String lines =
        Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.ISO_8859_1)).encodeToString(bytes);
    return "-----BEGIN " + kind + "-----\n" + lines + "\n-----END " + kind + "-----\n";
  }

  /** Wraps a key in an older form, RSA (PKCS#1) or EC (SEC 1), with the name of its algorithm. */
  private static byte[] pkcs8(byte[] key, PublicKey publicKey) {
    // A public key is SEQUENCE { SEQUENCE { algorithm and its parameters }, BIT STRING }.
    byte[] all = publicKey.getEncoded();
    int start = all[1] < 0 ? 2 + (all[1] & 0x7f) : 2;
    byte[] algorithm = Arrays.copyOfRange(all, start, start + 2 + all[start + 1]);
    return der(SEQUENCE, VERSION, algorithm, der(OCTET_STRING, key));
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream to = new ByteArrayOutputStream();
    to.write(tag);
    if (length > 0xff) {
      to.write(0x82);
      to.write(length >> 8);
    } else if (length > 0x7f) {
      to.write(0x81);
    }
    to.write(length);
    Arrays.stream(parts).forEach(to::writeBytes);
    return to.toByteArray();
  }
}
