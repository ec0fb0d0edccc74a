package dev.ringo.replica.read;

import akka.actor.typed.ActorRef;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.DataMessage;
import dev.ringo.storage.log.StoredLog;
import dev.ringo.storage.log.StoredLog.Identity;
import dev.ringo.storage.log.TableLog;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request to one replica for the identities of the entries in its log.
 *
 * @param replica the target replica. If empty, any closed replica on the node answers, with the
 *     entries that have an idempotency key
 * @param from the first index; 0 for the first one that matters
 * @param allFrom index before which only entries with an idempotency key are returned; ignored by
 *     tables
 * @param keySeconds age in seconds after which an idempotency key expires
 * @param allowPartial whether to answer even if some of the entries are damaged
 * @param request returned with the reply
 */
public record IdentitiesRequest(
    Optional<ReplicaId> replica,
    ChunkId chunk,
    long from,
    long allFrom,
    long keySeconds,
    long upTo,
    boolean allowPartial,
    long request,
    ActorRef<Identified> replyTo)
    implements ReplicaReader.Command {

  private static final Logger LOG = LoggerFactory.getLogger(IdentitiesRequest.class);
  private static final int MAX_IDENTITIES = 16_000;

  private IdentitiesRequest ofAll(long last) {
    return new IdentitiesRequest(
        replica, chunk, from, last + 1, keySeconds, last, allowPartial, request, replyTo);
  }

  /**
   * Some of the identities that an {@link IdentitiesRequest} asked for.
   *
   * @param first the index that was asked for
   * @param keysFrom index before which idempotency keys are too old to count
   * @param newestBefore the latest epoch second in the ids of the entries before {@code allFrom}
   * @param through the last index that was scanned
   * @param bytes size of all user data in the log
   * @param isComplete whether these are all the requested identities up to {@code through}
   */
  public record Identified(
      long request,
      List<Identity> identities,
      long first,
      long keysFrom,
      long newestBefore,
      long through,
      long bytes,
      boolean isComplete)
      implements DataMessage {}

  /** Replies if the request is addressed to this replica. Otherwise the owner tries another one. */
  void reply(PublishedReplica target, Instant now) {
    if (replica.isEmpty() && target.isClosed()) {
      reply(target, ofAll(target.committed()), now);
    } else if (replica.equals(Optional.of(target.replica())) && upTo <= target.log().last()) {
      reply(target, this, now);
    }
  }

  private void reply(PublishedReplica target, IdentitiesRequest entries, Instant now) {
    try {
      Identified reply =
          target.info().isTable()
              ? identify(target.table(), entries)
              : identify(target.stored(), entries, now);
      if (reply.isComplete() || allowPartial) {
        replyTo.tell(reply);
      }
    } catch (DamagedEntryException e) {
      LOG.debug("{} of {} is damaged: {}", target.replica(), chunk, e.getMessage());
    }
  }

  /** Returns the identities of a table's entries, and the latest timestamp of the evicted ids. */
  private static Identified identify(TableLog log, IdentitiesRequest query) {
    // The log itself limits their number. Its indexes have gaps.
    long from = Math.max(1, query.from());
    StoredLog.Identities identities = log.identities(from, query.upTo(), MAX_IDENTITIES);
    return new Identified(
        query.request(),
        identities.list(),
        query.from(),
        0,
        log.newestSecondBefore(1),
        identities.through(),
        log.entryBytes(),
        true);
  }

  private static Identified identify(StoredLog log, IdentitiesRequest query, Instant now) {
    long keysFrom = log.firstWithin(query.keySeconds(), now);
    long start = Math.min(query.allFrom(), keysFrom);
    long from = query.from() == 0 ? start : query.from();
    StoredLog.Identities identities =
        log.identities(from, query.allFrom(), query.upTo(), MAX_IDENTITIES);
    long before = query.allFrom() - 1;
    return new Identified(
        query.request(),
        identities.list(),
        query.from(),
        keysFrom,
        log.newestSecond(before),
        identities.through(),
        log.entryBytes(),
        identities.isComplete() && !log.damage().hasGapIn(1, before));
  }
}
