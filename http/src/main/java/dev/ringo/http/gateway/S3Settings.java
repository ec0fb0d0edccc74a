package dev.ringo.http.gateway;

import com.typesafe.config.Config;
import dev.ringo.journal.ConfigSection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The settings of the S3 port.
 *
 * @param port empty if the API is off
 * @param hosts the lower-case names whose subdomains are buckets
 * @param allowsStaleReads whether a node in a minority serves current versions and listings
 * @param hasEncryptedDisks whether the operator says so of all nodes
 */
public record S3Settings(
    Optional<Integer> port,
    List<String> hosts,
    boolean allowsStaleReads,
    boolean allowsSignatureV2,
    boolean hasEncryptedDisks) {

  static S3Settings of(Config config) {
    Config s3 = config.getConfig("ringo.http.s3");
    Optional<Integer> port =
        s3.getString("port").isEmpty() ? Optional.empty() : Optional.of(s3.getInt("port"));
    int number = port.orElse(0);
    new ConfigSection(s3, "ringo.http.s3")
        .require(
            number == 0
                || (number > 0 && number <= 65_535 && number != config.getInt("ringo.http.port")),
            "port",
            "0 to 65535, and not the gateway's port");
    return new S3Settings(
        port,
        s3.getStringList("hosts").stream().map(name -> name.toLowerCase(Locale.ROOT)).toList(),
        s3.getBoolean("stale-reads"),
        s3.getBoolean("signature-v2"),
        s3.getBoolean("encrypted-disks"));
  }
}
