package dev.ringo.replica.read;

import akka.actor.typed.ActorRef;
import dev.ringo.format.ByteArrays;
import dev.ringo.format.TimeSpan;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.replica.read.ReplicaReader.Read;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ConfirmedRead.ReadBasis;
import dev.ringo.replication.OwnedLog;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.DataMessage;
import dev.ringo.storage.log.LocalLog;
import dev.ringo.storage.log.Selection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A request to the node of a chunk's owner for the committed values of keys, in a table's partition
 * or in a chunk of a domain.
 *
 * @param keys none to ask only for the commit index of a domain's chunk
 * @param mode which values of each key to return. A table has only the newest
 */
public record OwnedReadRequest(
    ChunkId chunk, List<byte[]> keys, long request, ActorRef<OwnedReadReply> replyTo, Mode mode)
    implements DataMessage {

  /**
   * Time after which a reply omits the remaining keys: the client waits for 100 ms, and a disk may
   * be slow.
   */
  private static final long MAX_NANOS = Duration.ofMillis(40).toNanos();

  /** Maximum bytes per key in a reply for a domain. */
  private static final int MAX_BYTES_PER_KEY = 16 * 1024;

  public OwnedReadRequest {
    keys = List.copyOf(keys);
  }

  /** The values of a table's first keys, as many as fit in a reply. */
  public record OwnedValues(long request, Optional<ReadBasis> basis, List<TableValue> values)
      implements OwnedReadReply {

    public OwnedValues {
      values = List.copyOf(values);
    }
  }

  /** The commit index of a domain's chunk, and the entries of as many keys as fit in a reply. */
  public record OwnedEntries(
      long request, Optional<ReadBasis> basis, long committed, List<ReadReply> found)
      implements OwnedReadReply {
    public OwnedEntries {
      found = List.copyOf(found);
    }

    public Optional<OwnedLog> log() {
      return basis.map(it -> new OwnedLog(it.epoch(), committed, it.replicas()));
    }
  }

  /**
   * Returns the reply.
   *
   * @param owned the state of the chunk's log; empty if its owner is not on this node
   * @param replica the replica of the chunk on this node; null if there is none
   */
  OwnedReadReply execute(Optional<OwnedLog> owned, PublishedReplica replica, ErasedKeys erased) {
    Optional<ReadBasis> basis =
        replica == null
            ? Optional.empty()
            : owned.flatMap(
                log -> ReadBasis.of(log, replica.replica(), replica.promised(), replica.log()));
    if (basis.isEmpty() || !canServe(replica, owned.get())) {
      return new OwnedValues(request, Optional.empty(), List.of());
    }
    long committed = owned.get().committed();
    return replica.info().isTable()
        ? new OwnedValues(
            request,
            basis,
            TableValue.of(replica.table(), keys, committed, LocalLog.MAX_READ_BYTES))
        : new OwnedEntries(request, basis, committed, entries(replica, committed, erased));
  }

  /**
   * Whether the replica can find keys quickly, and no later chunk may have more of their values.
   */
  private static boolean canServe(PublishedReplica replica, OwnedLog owned) {
    return replica.info().isTable()
        ? replica.table().isComplete()
        : !replica.info().noindex() && (!replica.isSealed() || replica.seal() > owned.committed());
  }

  private List<ReadReply> entries(PublishedReplica replica, long committed, ErasedKeys erased) {
    List<ReadReply> replies = new ArrayList<>(keys.size());
    long bytes = 0;
    long startNanos = System.nanoTime();
    for (byte[] key : keys) {
      Selection selection = Selection.of(key, mode, TimeSpan.ALWAYS);
      Read read =
          Read.first(chunk, selection, mode.maxValues(), MAX_BYTES_PER_KEY, request, null)
              .forReplica(replica.replica(), committed, replica.info().number() + 1);
      ReadReply reply = ReplicaReader.execute(replica, read, erased);
      bytes += ByteArrays.length(reply.frames());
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
