package dev.ringo.rpc.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.Collectors;

/** Signs data with a node's key, and verifies signatures with its certificate. */
public final class Signatures {

  private Signatures() {}

  private static Signature of(String keyAlgorithm) throws GeneralSecurityException {
    return Signature.getInstance(
        switch (keyAlgorithm) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> keyAlgorithm;
        });
  }

  static byte[] sign(PrivateKey key, byte[] text) throws GeneralSecurityException {
    Signature signature = of(key.getAlgorithm());
    signature.initSign(key);
    signature.update(text);
    return signature.sign();
  }

  /** Whether a signature of the data is valid for the certificate's public key. */
  public static boolean verify(X509Certificate signer, byte[] text, byte[] signature)
      throws GeneralSecurityException {
    Signature check = of(signer.getPublicKey().getAlgorithm());
    check.initVerify(signer.getPublicKey());
    check.update(text);
    return check.verify(signature);
  }

  /**
   * Fails unless one of the CAs issued a certificate.
   *
   * @param chain the certificate, and the intermediate ones
   * @param at the time at which all of them must be valid
   */
  public static void checkIssuer(
      List<X509Certificate> chain, List<X509Certificate> authorities, Instant at)
      throws GeneralSecurityException, IOException {
    PKIXParameters parameters =
        new PKIXParameters(
            authorities.stream()
                .map(authority -> new TrustAnchor(authority, null))
                .collect(Collectors.toSet()));
    parameters.setRevocationEnabled(false);
    parameters.setDate(Date.from(at));
    List<X509Certificate> issued =
        chain.stream().filter(certificate -> !authorities.contains(certificate)).toList();
    CertPathValidator.getInstance("PKIX")
        .validate(CertificateFactory.getInstance("X.509").generateCertPath(issued), parameters);
  }
}
