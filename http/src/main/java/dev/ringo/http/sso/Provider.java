package dev.ringo.http.sso;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSKeySelector;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.Resource;
import com.nimbusds.jose.util.ResourceRetriever;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.GeneralException;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import dev.ringo.http.auth.WebIdentity;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.text.ParseException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A configured issuer, with its metadata (OpenID Connect Discovery 1.0) and its keys. Both are
 * fetched on demand, at a bounded rate. Methods may block, and throw an {@link S3Exception}.
 * Thread-safe.
 */
final class Provider {

  private static final Logger LOG = LoggerFactory.getLogger(Provider.class);
  private static final int TIMEOUT_MILLIS = 4000;
  private static final int MAX_DOCUMENT_BYTES = 256 * 1024;

  /** A key that the issuer has withdrawn is accepted for this long. */
  private static final Duration KEY_LIFETIME = Duration.ofMinutes(5);

  /** The same while the issuer is down. */
  private static final Duration MAX_OUTAGE = Duration.ofHours(1);

  /** Nimbus fetches at most twice in this time, however many unknown key ids arrive. */
  private static final Duration FETCH_INTERVAL = Duration.ofSeconds(10);

  /** Only public keys sign: with a symmetric algorithm, anybody who knows the key could. */
  private static final Set<JWSAlgorithm> ALGORITHMS =
      Stream.concat(JWSAlgorithm.Family.RSA.stream(), JWSAlgorithm.Family.EC.stream())
          .collect(Collectors.toUnmodifiableSet());

  private final String issuer;
  private final Optional<SSLSocketFactory> sockets;
  private final ResourceRetriever http;
  private final JWKSource<SecurityContext> keys;
  private final JWSKeySelector<SecurityContext> selector;
  private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

  /** Null until the first fetch has succeeded. */
  private volatile OIDCProviderMetadata metadata;

  private volatile boolean isDown;

  Provider(String issuer, Optional<SSLSocketFactory> sockets) {
    this.issuer = issuer;
    this.sockets = sockets;
    http =
        new DefaultResourceRetriever(
            TIMEOUT_MILLIS, TIMEOUT_MILLIS, MAX_DOCUMENT_BYTES, true, sockets.orElse(null));
    keys =
        JWKSourceBuilder.create(discoveryUrl(), this::fetchKeys)
            .cache(KEY_LIFETIME.toMillis(), 4L * TIMEOUT_MILLIS)
            .refreshAheadCache(false)
            .rateLimited(FETCH_INTERVAL.toMillis())
            .outageTolerant(MAX_OUTAGE.toMillis())
            .build();
    selector = new JWSVerificationKeySelector<>(ALGORITHMS, keys);
    processor.setJWSKeySelector(selector);
    processor.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
    processor.setJWTClaimsSetVerifier(
        new DefaultJWTClaimsVerifier<>(
            new JWTClaimsSet.Builder().issuer(issuer).build(), Set.of("sub", "exp")));
  }

  private URL discoveryUrl() {
    try {
      return OIDCProviderMetadata.resolveURL(new Issuer(issuer));
    } catch (GeneralException e) {
      throw new IllegalArgumentException("ringo.http.oidc.issuers: " + e.getMessage(), e);
    }
  }

  private Resource fetchKeys(URL discovery) throws IOException {
    try {
      OIDCProviderMetadata fresh =
          OIDCProviderMetadata.parse(http.retrieveResource(discovery).getContent());
      if (!fresh.getIssuer().getValue().equals(issuer)) {
        throw new IOException(
            "it calls itself '%s': put exactly that into ringo.http.oidc.issuers"
                .formatted(fresh.getIssuer()));
      }
      Resource set = http.retrieveResource(safe(fresh.getJWKSetURI()).toURL());
      JWKSet.parse(set.getContent());
      metadata = fresh;
      isDown = false;
      return set;
    } catch (IOException | GeneralException | ParseException | RuntimeException e) {
      isDown = true;
      String hint =
          e instanceof SSLException ? ". For a private CA, set ringo.http.oidc.ca-file" : "";
      LOG.warn("Cannot fetch the keys of the issuer {}: {}{}", issuer, e, hint);
      throw new IOException(e);
    }
  }

  private static URI safe(URI endpoint) throws IOException {
    if (endpoint == null || !OidcSettings.isSafe(endpoint.toString().split("\\?", 2)[0])) {
      throw new IOException("its metadata has no https URL for an endpoint, but " + endpoint);
    }
    return endpoint;
  }

  private S3Exception unreachable() {
    return S3Error.IDP_COMMUNICATION_ERROR.exception(
        "This node cannot get the keys of the issuer " + issuer + ". Its log says why.");
  }

  /** Verifies a JWT's signature, issuer and times. A role's rule checks the audience. */
  WebIdentity verify(SignedJWT jwt) {
    try {
      return identityOf(processor.process(jwt, null));
    } catch (BadJOSEException | JOSEException e) {
      throw refusal(e);
    }
  }

  private static WebIdentity identityOf(JWTClaimsSet claims) throws BadJWTException {
    // Nimbus takes a null for the presence of a claim.
    if (claims.getSubject() == null || claims.getExpirationTime() == null) {
      throw new BadJWTException("it lacks sub or exp");
    }
    return new WebIdentity(claims);
  }

  private S3Exception refusal(Exception cause) {
    if (cause instanceof ExpiredJWTException) {
      return S3Error.EXPIRED_WEB_IDENTITY.exception("The JWT has expired.");
    } else if (cause instanceof KeySourceException && isDown) {
      return unreachable();
    }
    return S3Error.INVALID_IDENTITY_TOKEN.exception(
        cause instanceof KeySourceException
            ? "The issuer has no key with the JWT's id. A new one is known within ten seconds."
            : "The JWT is invalid: " + cause.getMessage());
  }

  private OIDCProviderMetadata metadata() {
    try {
      keys.get(new JWKSelector(new JWKMatcher.Builder().build()), null);
    } catch (KeySourceException e) {
      throw unreachable();
    }
    return metadata;
  }

  /** Returns where a browser signs in. */
  URI authorizationEndpoint() {
    try {
      return safe(metadata().getAuthorizationEndpointURI());
    } catch (IOException e) {
      LOG.warn("Cannot sign in with the issuer {}: {}", issuer, e.getMessage());
      throw unreachable();
    }
  }

  /** Exchanges an authorization code for an ID token, and verifies that. */
  WebIdentity redeem(OidcSettings.Client client, AuthorizationCodeGrant grant, Nonce nonce) {
    ClientID id = new ClientID(client.id());
    try {
      TokenResponse response = OIDCTokenResponseParser.parse(tokenRequest(client, grant).send());
      if (!response.indicatesSuccess()) {
        throw S3Error.ACCESS_DENIED.exception(
            "The identity provider has refused the code: "
                + response.toErrorResponse().getErrorObject().getCode());
      }
      JWT token = response.toSuccessResponse().getTokens().toOIDCTokens().getIDToken();
      if (!(token instanceof SignedJWT)) {
        throw new BadJWTException("the identity provider has sent no signed ID token");
      }
      new IDTokenValidator(new Issuer(issuer), id, selector, null).validate(token, nonce);
      return identityOf(token.getJWTClaimsSet());
    } catch (IOException | GeneralException | ParseException e) {
      LOG.debug("Cannot redeem a code at the issuer {}", issuer, e);
      throw S3Error.IDP_COMMUNICATION_ERROR.exception(
          "This node gets no ID token from the issuer "
              + issuer
              + ": "
              + e.getClass().getSimpleName());
    } catch (BadJOSEException | JOSEException e) {
      throw refusal(e);
    }
  }

  private HTTPRequest tokenRequest(OidcSettings.Client client, AuthorizationCodeGrant grant)
      throws IOException {
    URI endpoint = safe(metadata().getTokenEndpointURI());
    ClientID id = new ClientID(client.id());
    HTTPRequest request =
        client
            .secret()
            .map(
                it ->
                    new TokenRequest.Builder(
                        endpoint, new ClientSecretBasic(id, new Secret(it)), grant))
            .orElseGet(() -> new TokenRequest.Builder(endpoint, id, grant))
            .build()
            .toHTTPRequest();
    request.setConnectTimeout(TIMEOUT_MILLIS);
    request.setReadTimeout(TIMEOUT_MILLIS);
    request.setFollowRedirects(false);
    sockets.ifPresent(request::setSSLSocketFactory);
    return request;
  }
}
