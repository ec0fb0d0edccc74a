package dev.ringo.spark;

import dev.ringo.httpclient.Domain;
import java.io.Serializable;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The entries that a stream may skip instead of failing.
 *
 * @param expired those that expired before they were read
 * @param missing those that only missing nodes may have
 */
record AllowedGaps(boolean expired, boolean missing) implements Serializable {

  static AllowedGaps of(CaseInsensitiveStringMap options) {
    return new AllowedGaps(
        options.getBoolean("skipExpired", false), options.getBoolean("partial", false));
  }

  Domain<byte[], byte[]> applyTo(Domain<byte[], byte[]> domain) {
    Domain<byte[], byte[]> skipping = expired ? domain.skippingExpired() : domain;
    return missing ? skipping.allowingPartial() : skipping;
  }
}
