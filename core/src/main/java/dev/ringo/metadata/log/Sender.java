package dev.ringo.metadata.log;

import dev.ringo.metadata.image.Incarnation;
import dev.ringo.metadata.image.VoterProgress;
import dev.ringo.ring.StoreId;
import java.util.Optional;

/**
 * What every message says about the member that sent it.
 *
 * @param store empty for a client member
 * @param isRegistered whether its own image has that store
 * @param position the end of its copy of the log
 */
record Sender(
    String address,
    int maxFormatVersion,
    Optional<StoreId> store,
    boolean isRegistered,
    VoterProgress voter,
    Incarnation incarnation,
    MetadataPosition position,
    boolean hasLeader) {}
