package dev.ringo.lookup;

import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The nodes whose indexes a caller can ask.
 *
 * @param local the caller's own node, which costs no message; empty if it is none or is slow
 * @param remote the other responsive nodes, in a stable order
 * @param slow nodes that are demoted or recently failed to reply in time, and are asked only as a
 *     last resort
 */
public record Candidates(Optional<NodeId> local, List<NodeId> remote, List<NodeId> slow) {

  List<NodeId> responsive() {
    return Stream.concat(local.stream(), remote.stream()).toList();
  }
}
