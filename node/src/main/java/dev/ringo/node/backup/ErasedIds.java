package dev.ringo.node.backup;

import dev.ringo.format.file.Erasure;
import dev.ringo.node.bulk.Entry;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Retries;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/**
 * The keys that were erased, so that no restore brings their values back.
 *
 * @param seconds the newest time of the erased values, by the hash of the key
 */
record ErasedIds(Map<String, Long> seconds) {

  static final ErasedIds NONE = new ErasedIds(Map.of());

  /** Returns the erased keys of a cluster, and those in the last backup. */
  static ErasedIds in(Archive archive, GatewayClient gateway) throws IOException {
    Map<String, Long> all =
        new TreeMap<>(archive.last().map(last -> last.erased().seconds()).orElse(Map.of()));
    for (Map<?, ?> erasure :
        new Retries().retry(() -> gateway.get("/mon/erasures").list("erasures"))) {
      long time = Instant.parse(String.valueOf(erasure.get("up_to"))).getEpochSecond();
      all.merge(String.valueOf(erasure.get("id")), time, Math::max);
    }
    return new ErasedIds(all);
  }

  /** Whether an entry of a domain was erased. Later entries with the same key were not. */
  boolean has(Object creation, Entry entry) {
    long salt = Long.parseUnsignedLong(String.valueOf(creation), 16);
    Long time = seconds.get(Erasure.hash(salt, entry.key()));
    return time != null && entry.id().seconds() <= time;
  }
}
