package dev.ringo.metadata.view;

import java.time.Instant;

/**
 * A former member that cannot be reached and did not leave gracefully, identified by its {@link
 * dev.ringo.ring.NodeName}.
 */
public record MissingNode(String name, Instant since) {

  @Override
  public String toString() {
    return name + " since " + since;
  }
}
