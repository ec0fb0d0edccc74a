package dev.ringo.rpc.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Chooses a server engine's certificate by Server Name Indication (RFC 6066), which is the alias.
 * The node's own host never gets the public one: invitations name it, and pin the cluster's CA.
 */
final class SniKeyManager extends X509ExtendedKeyManager {

  private final CertifiedKey node;
  private final CertifiedKey external;
  private final String host;

  SniKeyManager(CertifiedKey node, CertifiedKey external, String host) {
    this.node = node;
    this.external = external;
    this.host = host;
  }

  SSLContext newContext() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {this}, new TrustManager[0], null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("failed to initialize TLS", e);
    }
  }

  private CertifiedKey keyFor(String name) {
    List<String> names = external.hostNames();
    boolean isNamed = names.contains(name) || names.contains(name.replaceFirst("[^.]+", "*"));
    return isNamed && !name.equalsIgnoreCase(host) ? external : node;
  }

  @Override
  public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
    ExtendedSSLSession session = (ExtendedSSLSession) engine.getHandshakeSession();
    String name =
        session.getRequestedServerNames().stream()
            .filter(SNIHostName.class::isInstance)
            .map(asked -> ((SNIHostName) asked).getAsciiName().toLowerCase(Locale.ROOT))
            .findFirst()
            .orElse(host);
    return getPrivateKey(name).getAlgorithm().equals(keyType) ? name : null;
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return keyFor(alias).chain().toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return keyFor(alias).key();
  }

  @Override
  public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return null;
  }

  @Override
  public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return null;
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    return null;
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return null;
  }
}
