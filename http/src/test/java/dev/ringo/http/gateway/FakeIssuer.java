package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** An issuer on this machine whose keys, ID tokens and outages a test controls. */
final class FakeIssuer implements AutoCloseable {

  final AtomicInteger keyFetches = new AtomicInteger();
  volatile RSAKey key = newKey("first");
  volatile boolean isDown;

  /** The reply to any code, and the last request for one. */
  volatile String idToken = "";

  volatile String redemption = "";

  private final HttpServer server;

  FakeIssuer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  static RSAKey newKey(String id) {
    try {
      return new RSAKeyGenerator(2048).keyID(id).generate();
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void answer(HttpExchange exchange) throws IOException {
    String json =
        switch (exchange.getRequestURI().getPath()) {
          case "/keys" -> {
            keyFetches.incrementAndGet();
            yield new JWKSet(key).toString();
          }
          case "/token" -> {
            redemption = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            yield "{'access_token':'a','token_type':'Bearer','id_token':'%s'}".formatted(idToken);
          }
          default ->
              ("{'issuer':'@','jwks_uri':'@/keys','authorization_endpoint':'@/auth',"
                      + "'token_endpoint':'@/token','subject_types_supported':['public']}")
                  .replace("@", url());
        };
    byte[] body = json.replace('\'', '"').getBytes(UTF_8);
    exchange.getResponseHeaders().add("Content-Type", "application/json");
    exchange.sendResponseHeaders(isDown ? 503 : 200, body.length);
    try (OutputStream out = exchange.getResponseBody()) {
      out.write(body);
    }
  }

  /** Returns valid claims of a member of the group {@code team}, for the audience {@code ringo}. */
  JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .issuer(url())
        .subject("ada")
        .audience("ringo")
        .claim("iat", Instant.now().getEpochSecond())
        .claim("exp", Instant.now().getEpochSecond() + 3600)
        .claim("groups", List.of("staff", "team"));
  }

  String sign(JWTClaimsSet.Builder claims) {
    return sign(key, new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()), claims);
  }

  /** With a symmetric algorithm, the secret is the public key. */
  static String sign(RSAKey key, JWSHeader.Builder header, JWTClaimsSet.Builder claims) {
    SignedJWT jwt = new SignedJWT(header.build(), claims.build());
    try {
      jwt.sign(
          jwt.getHeader().getAlgorithm().equals(JWSAlgorithm.HS256)
              ? new MACSigner(key.toPublicKey().getEncoded())
              : new RSASSASigner(key));
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
    return jwt.serialize();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
