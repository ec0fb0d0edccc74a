package dev.ringo.model;

import dev.ringo.format.EntryId;
import dev.ringo.format.file.Erasure;
import dev.ringo.ring.DomainName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An erasure of a key or of one version, and its progress on the nodes.
 *
 * @param id the salted hash of the key, followed by the id of the version if there is one
 * @param time when the erasure was committed
 * @param upTo the latest timestamp that an erased value can have, which may be later than the
 *     commit
 * @param done nodes that have erased the values from all their replicas
 * @param working nodes that are still scanning their replicas
 * @param unreachable unreachable nodes and retired stores; they erase the values when they return
 */
public record ErasureReport(
    String id,
    DomainName domain,
    Instant time,
    Instant upTo,
    List<String> done,
    List<String> working,
    List<String> unreachable) {

  /** Returns the only version that was erased; empty if the whole key was. */
  public Optional<EntryId> version() {
    return Erasure.entryIn(id);
  }
}
