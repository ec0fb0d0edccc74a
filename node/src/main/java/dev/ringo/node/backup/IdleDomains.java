package dev.ringo.node.backup;

import dev.ringo.node.backup.Backup.Part;
import dev.ringo.node.bulk.DomainPosition;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Paths;
import dev.ringo.node.cli.remote.Reply;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The ends and retention policies of idle domains, from one listing. They save two requests per
 * domain, and the activation of its owner.
 *
 * @param lines by {@link Part#identityOf}
 */
record IdleDomains(Map<String, Map<?, ?>> lines) {
  static final IdleDomains NONE = new IdleDomains(Map.of());

  static IdleDomains of(GatewayClient gateway) throws IOException {
    Map<String, Map<?, ?>> lines = new HashMap<>();
    try {
      gateway
          .get(Paths.DOMAINS + "?ends")
          .list("domains", line -> lines.put(Part.identityOf(line), line));
      return new IdleDomains(lines);
    } catch (CommandFailure e) {
      // Every domain is read then, which reports a failure that persists.
      return NONE;
    }
  }

  private Optional<Object> field(Map<?, ?> domain, String name) {
    return Optional.ofNullable(lines.get(Part.identityOf(domain))).map(line -> line.get(name));
  }

  Optional<Map<?, ?>> retentionOf(Map<?, ?> domain) {
    return field(domain, "retention").map(Reply::map);
  }

  /** Whether a domain is known to have no entries from a position on. */
  boolean endsAt(Map<?, ?> domain, DomainPosition position) {
    return field(domain, "next")
        .filter(next -> next.equals(position.cursor()) || next.equals(position.chunk() + ":1"))
        .isPresent();
  }
}
