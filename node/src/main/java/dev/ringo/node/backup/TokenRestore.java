package dev.ringo.node.backup;

import dev.ringo.node.backup.Backup.Part;
import dev.ringo.node.bulk.Entry;
import dev.ringo.node.bulk.TableEntries;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Paths;
import dev.ringo.node.cli.remote.Retries;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The effect that a restore would have on the tokens of a cluster. */
final class TokenRestore {

  private TokenRestore() {}

  /**
   * Returns the names of the backup's tokens that the cluster does not have, and may have revoked.
   */
  static Set<String> missing(GatewayClient gateway, Archive archive, Part part) throws IOException {
    Set<String> present = new Retries().retry(() -> tokensOf(gateway));
    try (BackupEntries entries = new BackupEntries(archive, part.pieces(), 0)) {
      Set<String> saved = names(entries::next);
      saved.removeAll(present);
      return saved;
    }
  }

  private static Set<String> tokensOf(GatewayClient gateway) throws IOException {
    String path = Paths.TABLES + Archiver.TOKENS + "?backup";
    try (TableEntries entries = new TableEntries(gateway, path)) {
      return names(entries::next);
    }
  }

  private static Set<String> names(Retries.Attempt<Optional<Entry>, IOException> entries)
      throws IOException {
    Set<String> names = new TreeSet<>();
    for (Optional<Entry> next = entries.get(); next.isPresent(); next = entries.get()) {
      names.add(new String(next.get().key(), StandardCharsets.UTF_8));
      next.get().value().readAllBytes();
    }
    return names;
  }
}
