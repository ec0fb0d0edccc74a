package dev.ringo.client;

import dev.ringo.cluster.ClockStatus;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.Optional;

/**
 * What keeps the cluster from removing data, as one member sees it.
 *
 * @param pause why removal is paused and what to do; empty if it is not
 * @param clock empty until a majority of the clocks has been read
 * @param conflicts removals by one side of a split cluster that conflict with the other side
 */
public record RemovalStatus(
    Optional<String> pause, Optional<ClockStatus> clock, List<Conflict> conflicts) {

  /** A conflict about a domain or table, with a sentence for the operator. */
  public record Conflict(DomainName domain, String description) {

    /**
     * Describes a domain that lost its name, because the deletion of an earlier one was revoked.
     */
    public static Conflict displaced(DomainName internalName, DomainName alias) {
      return new Conflict(
          internalName,
          ("the deletion of '%s' was revoked, so its successor is now named '%s'."
                  + " Copy what you need from it, and delete it")
              .formatted(internalName, alias));
    }
  }
}
