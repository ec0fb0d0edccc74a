package dev.ringo.httpclient;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The addresses, credentials and timeouts of a client.
 *
 * @param addresses of nodes, such as {@code https://10.0.0.1:15000}
 * @param authority the file with the certificate authority of the nodes; by default, the JVM's
 *     trust store is used
 * @param writeTimeout how long a write is retried, and may make no progress
 * @param readTimeout how long a read is retried, and may make no progress
 */
public record Settings(
    List<String> addresses,
    Optional<String> token,
    Optional<Path> authority,
    Duration writeTimeout,
    Duration readTimeout) {

  public Settings {
    addresses = List.copyOf(addresses);
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException(
          "Give the address of a node, such as http://127.0.0.1:15000");
    }
  }

  /**
   * Creates settings with the token from the environment variable RINGO_TOKEN and the CA file from
   * RINGO_CA, if set.
   */
  public static Settings of(String... addresses) {
    return new Settings(
        Arrays.asList(addresses),
        Optional.ofNullable(System.getenv("RINGO_TOKEN")),
        Optional.ofNullable(System.getenv("RINGO_CA"))
            .filter(file -> !file.isEmpty())
            .map(Path::of),
        Duration.ofSeconds(10),
        Duration.ofSeconds(30));
  }

  public Settings withToken(String token) {
    return new Settings(addresses, Optional.of(token), authority, writeTimeout, readTimeout);
  }

  /**
   * Trusts the nodes' certificate authority, their file {@code ca.crt}, and makes {@code https} the
   * scheme of addresses that have none.
   */
  public Settings withAuthority(Path file) {
    return new Settings(addresses, token, Optional.of(file), writeTimeout, readTimeout);
  }

  public Settings withTimeout(Duration timeout) {
    return new Settings(addresses, token, authority, timeout, timeout);
  }

  /** Returns the settings without the token, so that they can be logged. */
  @Override
  public String toString() {
    return "Settings[addresses=%s, authority=%s, writeTimeout=%s, readTimeout=%s]"
        .formatted(addresses, authority, writeTimeout, readTimeout);
  }
}
