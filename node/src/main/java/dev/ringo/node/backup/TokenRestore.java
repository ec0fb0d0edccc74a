package dev.ringo.node.backup;

import dev.ringo.http.exchange.Call;
import dev.ringo.node.backup.Backup.Part;
import dev.ringo.node.bulk.Entry;
import dev.ringo.node.bulk.EntryIterator;
import dev.ringo.node.bulk.TableEntries;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Retries;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Restores the tokens that a cluster lacks. */
final class TokenRestore {

  private TokenRestore() {}

  /**
   * Returns the names of the backup's tokens that the cluster does not have, and may have revoked.
   */
  static Set<String> missing(GatewayClient gateway, Archive archive, Part part) throws IOException {
    Set<String> present =
        new Retries().retry(() -> names(new TableEntries(gateway, Call.TOKENS + "?backup")));
    Set<String> saved = names(new BackupEntries(archive, part.pieces(), 0));
    saved.removeAll(present);
    return saved;
  }

  /** Restores the selected tokens unless their names are taken, and returns their number. */
  static long run(GatewayClient gateway, Archive archive, Part part, Collection<String> selected)
      throws IOException {
    long restored = 0;
    try (BackupEntries entries = new BackupEntries(archive, part.pieces(), 0)) {
      for (Optional<Entry> next = entries.next(); next.isPresent(); next = entries.next()) {
        String name = new String(next.get().key(), StandardCharsets.UTF_8);
        byte[] token = next.get().value().readAllBytes();
        if (selected.contains(name)
            && new Retries()
                .retry(() -> TableRestore.putIfAbsent(gateway, Call.TOKENS + "/" + name, token))) {
          restored++;
        }
      }
    }
    return restored;
  }

  private static Set<String> names(EntryIterator tokens) throws IOException {
    Set<String> names = new TreeSet<>();
    tokens.drain(token -> names.add(new String(token.key(), StandardCharsets.UTF_8)));
    return names;
  }
}
