package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import dev.ringo.format.TimeSpan;
import dev.ringo.storage.log.CopyLog;
import dev.ringo.storage.log.Selection;
import dev.ringo.replica.CopyReader.Read;
import dev.ringo.replica.CopyReader.ReadReply;
import dev.ringo.replication.ConfirmedRead.Standing;
import dev.ringo.replication.OwnedLog;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.DataMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A request to the node of a chunk's owner for the committed values of keys, in a table's partition
 * or in a chunk of a domain.
 *
 * @param most how many values of each key of a domain are wanted; empty for a table
 * @param closedBytes how many bytes of each key are wanted from a closed copy, which answers
 *     without its owner; empty if the chunk is open
 */
public record OwnedReadRequest(
    ChunkId chunk,
    List<byte[]> keys,
    long request,
    ActorRef<OwnedReadReply> replyTo,
    OptionalInt most,
    OptionalInt closedBytes)
    implements DataMessage {

  /**
   * Time after which an answer omits the remaining keys: the client waits for 100 ms, and a disk
   * may be slow.
   */
  private static final long MOST_NANOS = Duration.ofMillis(40).toNanos();

  /** Most bytes that the values of a domain's key take in an answer. */
  private static final int BYTES_OF_A_KEY = 16 * 1024;

  /** Most values of a key in an answer from an open chunk. */
  private static final int VALUES_OF_A_KEY = 32;

  public OwnedReadRequest {
    keys = List.copyOf(keys);
  }

  /** Creates a request to a table's partition or to an open chunk. */
  public OwnedReadRequest(
      ChunkId chunk,
      List<byte[]> keys,
      long request,
      ActorRef<OwnedReadReply> replyTo,
      OptionalInt most) {
    this(chunk, keys, request, replyTo, most, OptionalInt.empty());
  }

  /** Creates a request for at most so many values and bytes of each key. */
  public static OwnedReadRequest ofClosedCopy(
      ChunkId chunk,
      List<byte[]> keys,
      int most,
      int bytes,
      long request,
      ActorRef<OwnedReadReply> replyTo) {
    return new OwnedReadRequest(
        chunk, keys, request, replyTo, OptionalInt.of(most), OptionalInt.of(bytes));
  }

  /** The values of a table's first keys, as many as an answer takes. */
  public record OwnedValues(long request, Optional<Standing> standing, List<TableValue> values)
      implements OwnedReadReply {

    public OwnedValues {
      values = List.copyOf(values);
    }
  }

  /** The first entries of each of a domain's first keys, as many as an answer takes. */
  public record OwnedEntries(long request, Optional<Standing> standing, List<ReadReply> found)
      implements OwnedReadReply {

    public OwnedEntries {
      found = List.copyOf(found);
    }
  }

  /**
   * Returns the answer.
   *
   * @param owned the state of the chunk's log; empty if its owner is not on this node, or if a
   *     closed copy is wanted
   * @param copy the copy of the chunk on this node; null if there is none
   */
  OwnedReadReply answer(Optional<OwnedLog> owned, PublishedCopy copy, ErasedKeys erased) {
    if (closedBytes.isPresent() && copy != null && copy.isClosed() && !copy.info().noindex()) {
      return new OwnedEntries(
          request, Optional.empty(), entries(copy, Optional.empty(), 0, erased));
    }
    Optional<Standing> standing =
        copy == null
            ? Optional.empty()
            : owned.flatMap(log -> Standing.of(log, copy.replica(), copy.promised(), copy.log()));
    if (standing.isEmpty() || !canAnswer(copy, owned.get())) {
      return new OwnedValues(request, Optional.empty(), List.of());
    }
    long committed = owned.get().committed();
    return copy.info().isTable()
        ? new OwnedValues(
            request, standing, TableValue.of(copy.table(), keys, committed, CopyLog.MAX_READ_BYTES))
        : new OwnedEntries(
            request, standing, entries(copy, Optional.of(copy.replica()), committed, erased));
  }

  /** Whether the copy can find keys quickly, and no later chunk may have more of their values. */
  private static boolean canAnswer(PublishedCopy copy, OwnedLog owned) {
    return copy.info().isTable()
        ? copy.table().isComplete()
        : !copy.info().noindex() && (!copy.isSealed() || copy.seal() > owned.committed());
  }

  private List<ReadReply> entries(
      PublishedCopy copy, Optional<ReplicaId> asked, long committed, ErasedKeys erased) {
    List<ReadReply> replies = new ArrayList<>(keys.size());
    int wanted = most.orElse(VALUES_OF_A_KEY);
    int mostOfEach = closedBytes.isPresent() ? wanted : Math.min(wanted, VALUES_OF_A_KEY);
    long bytes = 0;
    long began = System.nanoTime();
    for (byte[] key : keys) {
      Read read =
          new Read(
              asked,
              chunk,
              Selection.ofKey(key, TimeSpan.ALWAYS),
              1,
              committed,
              mostOfEach,
              Math.min(closedBytes.orElse(BYTES_OF_A_KEY), BYTES_OF_A_KEY),
              copy.info().number() + 1,
              request,
              null);
      ReadReply reply = CopyReader.answer(copy, read, erased);
      for (byte[] frame : reply.frames()) {
        bytes += frame.length;
      }
      if (bytes > CopyLog.MAX_READ_BYTES && !replies.isEmpty()) {
        break;
      }
      replies.add(reply);
      if (System.nanoTime() - began > MOST_NANOS) {
        break;
      }
    }
    return replies;
  }
}
