package dev.ringo.model;

import dev.ringo.metadata.clock.ClockStatus;
import java.util.Optional;

/**
 * What keeps the cluster from removing data, as one member sees it.
 *
 * @param pause why removal is paused and what to do; empty if it is not
 * @param clock empty until a majority of the clocks has been read
 */
public record RemovalStatus(Optional<String> pause, Optional<ClockStatus> clock) {}
