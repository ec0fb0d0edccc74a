package dev.ringo.node.backup;

import dev.ringo.node.backup.Backup.Part;
import dev.ringo.node.bulk.Entry;
import dev.ringo.node.bulk.TableEntries;
import dev.ringo.node.request.GatewayClient;
import dev.ringo.node.request.Paths;
import dev.ringo.node.request.Retries;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The effect that a restore would have on the tokens of a cluster.
 *
 * @param lacking the names of the backup's tokens that the cluster lacks, and may have revoked
 * @param isNewCluster whether the cluster has no token but a first one that is not the backup's
 */
record TokenRestore(List<String> lacking, boolean isNewCluster) {

  /** The name of the token that a new cluster makes. */
  private static final String FIRST = "admin";

  static TokenRestore of(GatewayClient gateway, Archive archive, Part part) throws IOException {
    Map<String, byte[]> present = new Retries().repeat(() -> tokensOf(gateway));
    Map<String, byte[]> saved;
    try (BackupEntries entries = new BackupEntries(archive, part.pieces(), 0)) {
      saved = byName(entries::next);
    }
    return new TokenRestore(
        saved.keySet().stream().filter(name -> !present.containsKey(name)).toList(),
        present.keySet().stream()
            .allMatch(
                name -> name.equals(FIRST) && !Arrays.equals(present.get(name), saved.get(name))));
  }

  private static Map<String, byte[]> tokensOf(GatewayClient gateway) throws IOException {
    String path = Paths.TABLES + Archiver.TOKENS + "?backup";
    try (TableEntries entries = new TableEntries(gateway, path)) {
      return byName(entries::next);
    }
  }

  private static Map<String, byte[]> byName(Retries.Attempt<Optional<Entry>, IOException> entries)
      throws IOException {
    Map<String, byte[]> tokens = new TreeMap<>();
    for (Optional<Entry> next = entries.get(); next.isPresent(); next = entries.get()) {
      String name = new String(next.get().key(), StandardCharsets.UTF_8);
      tokens.put(name, next.get().value().readAllBytes());
    }
    return tokens;
  }
}
