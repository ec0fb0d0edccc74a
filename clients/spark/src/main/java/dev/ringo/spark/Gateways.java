package dev.ringo.spark;

import dev.ringo.httpclient.Codec;
import dev.ringo.httpclient.Domain;
import dev.ringo.httpclient.Ringo;
import dev.ringo.httpclient.Settings;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A domain that is reached over HTTP.
 *
 * @param urls addresses of nodes, separated by commas
 * @param token empty to read it from the environment
 * @param authority the file {@code ca.crt}; empty to read it from the environment
 */
record Gateways(String domain, String urls, String token, String authority)
    implements Serializable {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final int MAX_CLIENTS = 16;

  /** The least recently used comes first. An evicted client's idle connections time out. */
  private static final Map<Map.Entry<Settings, Long>, Ringo> CLIENTS =
      new LinkedHashMap<>(MAX_CLIENTS, 0.75f, true);

  static Gateways of(CaseInsensitiveStringMap options) {
    String urls = options.getOrDefault("url", System.getenv("RINGO_URL"));
    if (urls == null || urls.isBlank()) {
      throw new IllegalArgumentException(
          "the option url is missing: streams and writes need the address of a node, for example"
              + " .option(\"url\", \"http://127.0.0.1:15000\")");
    }
    return new Gateways(
        ReadOptions.required(options, "domain", "events"),
        urls,
        options.getOrDefault("token", ""),
        options.getOrDefault("ca", ""));
  }

  Domain<byte[], byte[]> open() {
    Settings settings = Settings.of(urls.split(",")).withTimeout(TIMEOUT);
    settings = token.isEmpty() ? settings : settings.withToken(token);
    settings = authority.isEmpty() ? settings : settings.withAuthority(Path.of(authority));
    return clientOf(settings).domain(domain, Codec.bytes(), Codec.bytes());
  }

  /** Returns the client that all tasks share, until the CA file changes. */
  static synchronized Ringo clientOf(Settings settings) {
    long changed = settings.authority().map(file -> file.toFile().lastModified()).orElse(0L);
    Ringo client =
        CLIENTS.computeIfAbsent(Map.entry(settings, changed), key -> Ringo.connect(settings));
    if (CLIENTS.size() > MAX_CLIENTS) {
      CLIENTS.remove(CLIENTS.keySet().iterator().next());
    }
    return client;
  }

  /** Omits the token, as Spark logs the objects that it writes with. */
  @Override
  public String toString() {
    return domain + " at " + urls;
  }
}
