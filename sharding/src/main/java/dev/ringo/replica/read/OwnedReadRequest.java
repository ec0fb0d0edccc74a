package dev.ringo.replica.read;

import akka.actor.typed.ActorRef;
import dev.ringo.format.TimeSpan;
import dev.ringo.replica.read.ReplicaReader.Read;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ConfirmedRead.ReadBasis;
import dev.ringo.replication.OwnedLog;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import dev.ringo.rpc.DataMessage;
import dev.ringo.storage.log.LocalLog;
import dev.ringo.storage.log.Selection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A request to the node of a chunk's owner for the committed values of keys, in a table's partition
 * or in a chunk of a domain.
 *
 * @param keys none to ask for the {@link ReadIndex} of a domain's chunk
 * @param max maximum number of values per key; empty for a table
 * @param closedBytes maximum bytes per key from a closed replica, which replies without its owner;
 *     empty if the chunk is open
 * @param isNewest whether to return the last value of each key instead of the first ones
 * @param delegated the read index of the owner's node, if that passes the request on to another
 *     replica
 */
public record OwnedReadRequest(
    ChunkId chunk,
    List<byte[]> keys,
    long request,
    ActorRef<OwnedReadReply> replyTo,
    OptionalInt max,
    OptionalInt closedBytes,
    boolean isNewest,
    Optional<ReadIndex> delegated)
    implements DataMessage {

  /**
   * Time after which a reply omits the remaining keys: the client waits for 100 ms, and a disk may
   * be slow.
   */
  private static final long MAX_NANOS = Duration.ofMillis(40).toNanos();

  /** Maximum bytes per key in a reply for a domain. */
  private static final int MAX_BYTES_PER_KEY = 16 * 1024;

  /** Maximum values per key in a reply from an open chunk. */
  private static final int MAX_VALUES_PER_KEY = 32;

  public OwnedReadRequest {
    keys = List.copyOf(keys);
  }

  /** Creates a request to a table's partition or to an open chunk. */
  public OwnedReadRequest(
      ChunkId chunk,
      List<byte[]> keys,
      long request,
      ActorRef<OwnedReadReply> replyTo,
      OptionalInt max) {
    this(chunk, keys, request, replyTo, max, OptionalInt.empty(), false, Optional.empty());
  }

  /** Creates a request to a closed replica, with value and byte limits per key. */
  public static OwnedReadRequest ofClosedReplica(
      ChunkId chunk,
      List<byte[]> keys,
      int max,
      int bytes,
      long request,
      ActorRef<OwnedReadReply> replyTo) {
    return new OwnedReadRequest(
        chunk,
        keys,
        request,
        replyTo,
        OptionalInt.of(max),
        OptionalInt.of(bytes),
        false,
        Optional.empty());
  }

  /**
   * Returns the node to ask, on a ring that is not empty. With unequal disks, the owner's node may
   * have no replica.
   */
  public NodeId target(Ring ring) {
    return closedBytes.isPresent() ? ring.placement(chunk, 1).get(0) : ring.ownerOf(chunk.shard());
  }

  /** The values of a table's first keys, as many as fit in a reply. */
  public record OwnedValues(long request, Optional<ReadBasis> basis, List<TableValue> values)
      implements OwnedReadReply {

    public OwnedValues {
      values = List.copyOf(values);
    }
  }

  /** The commit index of a domain's chunk, for a client that reads its own replica. */
  public record ReadIndex(long request, Optional<ReadBasis> basis, long committed)
      implements OwnedReadReply {

    public Optional<OwnedLog> log() {
      return basis.map(it -> new OwnedLog(it.epoch(), committed, it.replicas()));
    }
  }

  /** The first entries of each of a domain's first keys, as many as fit in a reply. */
  public record OwnedEntries(long request, Optional<ReadBasis> basis, List<ReadReply> found)
      implements OwnedReadReply {

    public OwnedEntries {
      found = List.copyOf(found);
    }
  }

  /**
   * Returns the request that any in-sync replica can answer, if this one is for values in a
   * domain's open chunk, and the replica on the owner's node could answer it.
   */
  Optional<OwnedReadRequest> delegate(OwnedLog owned, PublishedReplica replica) {
    if (replica == null
        || replica.info().isTable()
        || keys.isEmpty()
        || delegated.isPresent()
        || !canServe(replica, owned)) {
      return Optional.empty();
    }
    return ReadBasis.of(owned, replica.replica(), replica.promised(), replica.log())
        .map(basis -> new ReadIndex(request, Optional.of(basis), owned.committed()))
        .map(
            index ->
                new OwnedReadRequest(
                    chunk, keys, request, replyTo, max, closedBytes, isNewest, Optional.of(index)));
  }

  /**
   * Returns the reply.
   *
   * @param owned the state of the chunk's log; empty if its owner is not on this node, or if the
   *     request is for a closed replica
   * @param replica the replica of the chunk on this node; null if there is none
   */
  OwnedReadReply execute(Optional<OwnedLog> owned, PublishedReplica replica, ErasedKeys erased) {
    if (closedBytes.isPresent()
        && replica != null
        && replica.isClosed()
        && !replica.info().noindex()) {
      return new OwnedEntries(
          request, Optional.empty(), entries(replica, Optional.empty(), 0, erased));
    }
    Optional<ReadBasis> basis =
        replica == null
            ? Optional.empty()
            : owned.flatMap(
                log -> ReadBasis.of(log, replica.replica(), replica.promised(), replica.log()));
    if (basis.isEmpty() || !canServe(replica, owned.get())) {
      return new OwnedValues(request, Optional.empty(), List.of());
    }
    long committed = owned.get().committed();
    if (keys.isEmpty() && !replica.info().isTable()) {
      return new ReadIndex(request, basis, committed);
    }
    return replica.info().isTable()
        ? new OwnedValues(
            request,
            basis,
            TableValue.of(replica.table(), keys, committed, LocalLog.MAX_READ_BYTES))
        : new OwnedEntries(
            request,
            delegated.map(ReadIndex::basis).orElse(basis),
            entries(replica, Optional.of(replica.replica()), committed, erased));
  }

  /**
   * Whether the replica can find keys quickly, and no later chunk may have more of their values.
   */
  private static boolean canServe(PublishedReplica replica, OwnedLog owned) {
    return replica.info().isTable()
        ? replica.table().isComplete()
        : !replica.info().noindex() && (!replica.isSealed() || replica.seal() > owned.committed());
  }

  private List<ReadReply> entries(
      PublishedReplica replica, Optional<ReplicaId> target, long committed, ErasedKeys erased) {
    List<ReadReply> replies = new ArrayList<>(keys.size());
    int requested = max.orElse(MAX_VALUES_PER_KEY);
    int maxPerKey = closedBytes.isPresent() ? requested : Math.min(requested, MAX_VALUES_PER_KEY);
    long bytes = 0;
    long startNanos = System.nanoTime();
    for (byte[] key : keys) {
      Read read =
          new Read(
              target,
              chunk,
              isNewest
                  ? Selection.newestOfKey(key, TimeSpan.ALWAYS)
                  : Selection.ofKey(key, TimeSpan.ALWAYS),
              1,
              committed,
              maxPerKey,
              Math.min(closedBytes.orElse(MAX_BYTES_PER_KEY), MAX_BYTES_PER_KEY),
              replica.info().number() + 1,
              request,
              null);
      ReadReply reply = ReplicaReader.execute(replica, read, erased);
      for (byte[] frame : reply.frames()) {
        bytes += frame.length;
      }
      if (bytes > LocalLog.MAX_READ_BYTES && !replies.isEmpty()) {
        break;
      }
      replies.add(reply);
      if (System.nanoTime() - startNanos > MAX_NANOS) {
        break;
      }
    }
    return replies;
  }
}
