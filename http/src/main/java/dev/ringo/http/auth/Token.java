package dev.ringo.http.auth;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.ringo.http.exchange.Permission;
import java.util.List;
import java.util.Map;

/**
 * A token in its table, as JSON and without its secret. Times are in seconds since 1970.
 *
 * @param hash of the secret
 * @param rights the names that each permission applies to, as {@link NamePattern}s
 * @param expires 0 for never
 * @param requests maximum requests per second on each node, 0 for no limit
 * @param bytes maximum bytes per second on each node, 0 for no limit
 */
public record Token(
    @JsonProperty("hash") String hash,
    @JsonProperty("rights") Map<Permission, List<String>> rights,
    @JsonProperty("created") long created,
    @JsonProperty("expires") long expires,
    @JsonProperty("requests") long requests,
    @JsonProperty("bytes") long bytes) {}
