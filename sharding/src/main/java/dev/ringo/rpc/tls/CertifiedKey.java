package dev.ringo.rpc.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * A private key with its certificate chain.
 *
 * @param file the source of the chain
 * @param chain the key's certificate, followed by its issuers
 */
record CertifiedKey(PemFile file, List<X509Certificate> chain, PrivateKey key) {

  /** The type of a subject alternative name that is a host name (RFC 5280). */
  private static final int DNS_NAME = 2;

  /** Fails unless the key belongs to the first certificate. The exception names the file. */
  static CertifiedKey parse(PemFile file, PemFile keyFile) throws IOException {
    List<X509Certificate> chain = file.certificates();
    PrivateKey key;
    try {
      key = Pem.privateKey(keyFile.text(), chain.get(0).getPublicKey());
    } catch (IOException e) {
      throw new IOException(keyFile.path() + ": " + e.getMessage(), e);
    }
    if (!Pem.matches(key, chain.get(0))) {
      throw new IOException(keyFile.path() + " is not the key of " + file.path().getFileName());
    }
    return new CertifiedKey(file, chain, key);
  }

  X509Certificate leaf() {
    return chain.get(0);
  }

  void requireValidNow() throws IOException {
    try {
      leaf().checkValidity();
    } catch (CertificateExpiredException e) {
      throw new IOException(
          file.path() + " expired at " + leaf().getNotAfter().toInstant() + ": replace it", e);
    } catch (CertificateNotYetValidException e) {
      throw new IOException(
          "%s is not valid before %s: check this machine's clock"
              .formatted(file.path(), leaf().getNotBefore().toInstant()),
          e);
    }
  }

  Instant expiry(List<X509Certificate> trusted) {
    return expiryOf(chain, trusted);
  }

  /** Follows the chain up to a trusted issuer, which may be listed again after a renewal. */
  private static Instant expiryOf(List<X509Certificate> chain, List<X509Certificate> trusted) {
    if (chain.isEmpty()) {
      return Instant.MAX;
    }
    X509Certificate first = chain.get(0);
    Instant ofIssuers =
        trusted.stream()
            .filter(ca -> ca.getSubjectX500Principal().equals(first.getIssuerX500Principal()))
            .map(ca -> ca.getNotAfter().toInstant())
            .max(Instant::compareTo)
            .orElseGet(() -> expiryOf(chain.subList(1, chain.size()), trusted));
    return Collections.min(List.of(first.getNotAfter().toInstant(), ofIssuers));
  }

  List<String> hostNames() {
    X509Certificate certificate = leaf();
    try {
      List<?> names =
          Stream.ofNullable(certificate.getSubjectAlternativeNames())
              .flatMap(Collection::stream)
              .filter(name -> name.get(0).equals(DNS_NAME))
              .map(name -> name.get(1))
              .toList();
      return (names.isEmpty() ? commonNames(certificate) : names.stream())
          .map(name -> name.toString().toLowerCase(Locale.ROOT))
          .toList();
    } catch (GeneralSecurityException | InvalidNameException e) {
      // No client accepts a malformed name either.
      return List.of();
    }
  }

  private static Stream<?> commonNames(X509Certificate certificate) throws InvalidNameException {
    LdapName subject = new LdapName(certificate.getSubjectX500Principal().getName());
    return subject.getRdns().stream()
        .filter(part -> part.getType().equals("CN"))
        .map(Rdn::getValue);
  }
}
