package dev.ringo.client.internal;

import akka.actor.typed.ActorRef;
import dev.ringo.format.TimeSpan;
import dev.ringo.storage.log.CopyLog;
import dev.ringo.storage.log.Selection;
import dev.ringo.replica.CopyReader;
import dev.ringo.replica.CopyReader.ReadReply;
import dev.ringo.client.GetOptions;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.Optional;

/**
 * The request of a get or a scan to one chunk.
 *
 * @param number of the chunk in its domain
 * @param from the first index to search
 * @param upTo the last index to search; 0 for all acknowledged entries
 * @param maxBytes largest size of the entries in one answer
 * @param takesLarge whether a first entry that is larger is requested again with a higher limit
 */
record ReadRequest(
    DomainName domain,
    long number,
    Selection wanted,
    long from,
    long upTo,
    int maxEntries,
    int maxBytes,
    boolean takesLarge,
    GetOptions options) {

  ChunkId chunk() {
    return ChunkId.of(number, domain);
  }

  ReadRequest ofChunk(long otherNumber) {
    return new ReadRequest(
        domain, otherNumber, wanted, from, upTo, maxEntries, maxBytes, takesLarge, options);
  }

  /** Returns this request with another limit of bytes, and without larger entries. */
  ReadRequest probing(int newMaxBytes) {
    return new ReadRequest(
        domain, number, wanted, from, upTo, maxEntries, newMaxBytes, false, options);
  }

  /** Returns a request for further entries of the chunk, as many as an answer may have. */
  ReadRequest goingOn(long newFrom, long newUpTo) {
    return new ReadRequest(
        domain,
        number,
        wanted,
        newFrom,
        newUpTo,
        maxEntries,
        CopyLog.MAX_READ_BYTES,
        true,
        options);
  }

  /** Returns this request between other indexes. */
  ReadRequest from(long newFrom, long newUpTo) {
    return new ReadRequest(
        domain, number, wanted, newFrom, newUpTo, maxEntries, maxBytes, takesLarge, options);
  }

  ReadRequest withMaxBytes(int newMaxBytes) {
    return new ReadRequest(
        domain, number, wanted, from, upTo, maxEntries, newMaxBytes, takesLarge, options);
  }

  /** Whether the first values of a key are wanted, from any time. */
  boolean isOfFirstValues() {
    return wanted.kind() == Selection.Kind.KEY
        && wanted.times().equals(TimeSpan.ALWAYS)
        && from <= 1
        && upTo == 0;
  }

  /** Creates the message to the owner, or to any copy, which answers with the entries it has. */
  CopyReader.Read asked(long request, ActorRef<ReadReply> replyTo) {
    return new CopyReader.Read(
        Optional.empty(), chunk(), wanted, from, upTo, maxEntries, maxBytes, 0, request, replyTo);
  }
}
