package dev.ringo.node.backup;

import dev.ringo.format.backup.ErasureLedger;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Paths;
import dev.ringo.node.cli.remote.Reply;
import dev.ringo.node.cli.remote.Retries;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The erasures of a cluster.
 *
 * @param lines the gateway's list
 * @param trailer its last line
 */
record ClusterErasures(List<Map<?, ?>> lines, Map<?, ?> trailer) {

  static final ClusterErasures NONE = new ClusterErasures(List.of(), Map.of());

  /** Reads the erasures, without retries. */
  static ClusterErasures read(GatewayClient gateway) throws IOException {
    List<Map<?, ?>> lines = new ArrayList<>();
    return new ClusterErasures(lines, gateway.get("/mon/erasures").list("erasures", lines::add));
  }

  /** Returns the cluster's time, and the erasures whose values no read returns from now on. */
  ErasureMark completed() {
    return ErasureMark.of(
        Instant.parse(Reply.text(trailer, "time")),
        lines.stream().filter(erasure -> List.of().equals(erasure.get("working"))).toList());
  }

  /** Returns the erasures with the creation ids that their domains have or had in the cluster. */
  ErasureLedger toLedger(GatewayClient gateway, Optional<BackupRegistry> registry) {
    ErasureLedger ledger = new ErasureLedger();
    Set<String> paths = new HashSet<>();
    for (Map<?, ?> erasure : lines) {
      long upTo = Instant.parse(Reply.text(erasure, "up_to")).getEpochSecond();
      ledger.addErasures(Map.of(Reply.text(erasure, "id"), upTo));
      paths.add(Reply.text(erasure, "path"));
    }
    for (String path : paths) {
      registry.ifPresent(it -> it.restoredAs(path).forEach(id -> ledger.addCreation(path, id)));
    }
    if (!paths.isEmpty()) {
      new Retries()
          .retry(() -> gateway.get(Paths.DOMAINS).list("domains")).stream()
              .filter(domain -> paths.contains(Reply.text(domain, "path")))
              .forEach(ledger::addDomain);
    }
    return ledger;
  }
}
