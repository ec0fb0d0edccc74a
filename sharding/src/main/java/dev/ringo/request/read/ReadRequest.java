package dev.ringo.request.read;

import akka.actor.typed.ActorRef;
import dev.ringo.format.TimeSpan;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.model.GetOptions;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.LocalLog;
import dev.ringo.storage.log.Selection;
import java.util.Optional;

/**
 * The request of a get or a scan to one chunk.
 *
 * @param number of the chunk in its domain
 * @param from the first index to search
 * @param upTo the last index to search; 0 for all acknowledged entries
 * @param maxBytes maximum size of the entries in one reply
 * @param allowsOversized whether a first entry that is larger is requested again with a higher
 *     limit
 */
public record ReadRequest(
    DomainName domain,
    long number,
    Selection selection,
    long from,
    long upTo,
    int maxEntries,
    int maxBytes,
    boolean allowsOversized,
    GetOptions options) {

  /** Returns the first request of a get. */
  public static ReadRequest ofKey(DomainName domain, byte[] key, Mode mode, GetOptions options) {
    Selection selection = Selection.of(key, mode, options.times());
    return new ReadRequest(
        domain, 0, selection, 1, 0, mode.maxValues(), Gets.FIRST_BYTES, false, options);
  }

  ChunkId chunk() {
    return ChunkId.of(number, domain);
  }

  ReadRequest ofChunk(long otherNumber) {
    return new ReadRequest(
        domain, otherNumber, selection, from, upTo, maxEntries, maxBytes, allowsOversized, options);
  }

  /**
   * Returns this request with a different byte limit, and without retries for oversized entries.
   */
  ReadRequest asProbe(int newMaxBytes) {
    return new ReadRequest(
        domain, number, selection, from, upTo, maxEntries, newMaxBytes, false, options);
  }

  /** Returns a request for further entries of the chunk, as many as fit in a reply. */
  ReadRequest continueFrom(long newFrom, long newUpTo) {
    return new ReadRequest(
        domain,
        number,
        selection,
        newFrom,
        newUpTo,
        maxEntries,
        LocalLog.MAX_READ_BYTES,
        true,
        options);
  }

  /** Returns the request for an entry that was too large for a reply, if this one allows that. */
  Optional<ReadRequest> enlargedFor(ReadReply reply, ReplyBudget budget) {
    boolean isTooLarge =
        reply.status() == ReadStatus.OK && reply.frames().isEmpty() && reply.next() > 0;
    int bytes = maxBytes < budget.max() ? budget.max() : ReplyBudget.MAX_ENTRY_BYTES;
    return isTooLarge && allowsOversized && maxBytes < ReplyBudget.MAX_ENTRY_BYTES
        ? Optional.of(continueFrom(reply.next(), reply.upTo()).withMaxBytes(bytes))
        : Optional.empty();
  }

  ReadRequest withMaxBytes(int newMaxBytes) {
    return new ReadRequest(
        domain, number, selection, from, upTo, maxEntries, newMaxBytes, allowsOversized, options);
  }

  /** Whether this requests a key's entry at a known index. */
  boolean isForOneEntry() {
    return selection.kind() == Selection.Kind.KEY && from == upTo;
  }

  /** Returns which values a get wants. */
  Mode mode() {
    return selection.kind() == Selection.Kind.NEWEST
        ? Mode.NEWEST
        : maxEntries == 1 ? Mode.FIRST : Mode.ALL;
  }

  boolean allowsAnyReplica() {
    return options.read() == GetOptions.Read.ANY;
  }

  /** Whether this reads so little that a delay means a slow disk. */
  boolean isPointRead() {
    return isInitialGet() || isForOneEntry();
  }

  /** Whether this requests the first values of a key, or its newest, without a time filter. */
  boolean isInitialGet() {
    return (selection.kind() == Selection.Kind.KEY || mode() == Mode.NEWEST)
        && selection.times().equals(TimeSpan.ALWAYS)
        && from <= 1
        && upTo == 0;
  }

  /** Creates the message to the owner, or to any replica, which answers with the entries it has. */
  ReplicaReader.Read toMessage(long request, ActorRef<ReadReply> replyTo) {
    return new ReplicaReader.Read(
        Optional.empty(),
        chunk(),
        selection,
        from,
        upTo,
        maxEntries,
        maxBytes,
        0,
        request,
        replyTo);
  }
}
