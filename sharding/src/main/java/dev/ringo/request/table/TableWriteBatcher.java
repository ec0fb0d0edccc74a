package dev.ringo.request.table;

import dev.ringo.entity.TableStatus;
import dev.ringo.entity.TableWrite;
import dev.ringo.entity.TableWritten;
import dev.ringo.model.Failure;
import dev.ringo.model.WriteResult;
import dev.ringo.model.WriteResult.Conflict;
import dev.ringo.model.WriteResult.NotWritten;
import dev.ringo.model.WriteResult.UnknownWrite;
import dev.ringo.model.WriteResult.Written;
import dev.ringo.request.Messenger;
import dev.ringo.request.PendingWrite;
import dev.ringo.request.WriteBatcher;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.Reply;
import java.util.List;
import java.util.Optional;

/** Batches a client's writes to one partition. */
final class TableWriteBatcher extends WriteBatcher<WriteResult> {

  private final DomainName table;
  private final TableVersions versions;
  private final ChunkId chunk;

  TableWriteBatcher(DomainName table, ChunkId chunk, Messenger messenger) {
    super(messenger);
    this.table = table;
    this.versions = TableVersions.of(table);
    this.chunk = chunk;
  }

  @Override
  protected void send(long requestId, List<PendingWrite<WriteResult>> writes, byte[] entries) {
    long[] conditions =
        writes.stream().mapToLong(write -> versions.indexOf(write.condition())).toArray();
    messenger()
        .toOwner(new TableWrite(requestId, chunk, entries, conditions, messenger().replyTo()));
  }

  @Override
  protected Optional<Failure> timeoutCause() {
    return messenger().isOffline(chunk) ? Optional.of(Failure.NO_REPLICA) : Optional.empty();
  }

  @Override
  protected WriteResult notStored(Failure failure) {
    return new NotWritten(failure);
  }

  @Override
  protected void onReply(Reply response) {
    TableWritten reply = (TableWritten) response;
    settle(
        reply.statuses(),
        reply.horizonSeconds(),
        (write, status, item) -> {
          // Identical entries written in the same second can get the same id.
          boolean isIdCollision = reply.isDuplicate(item) && !write.isUncertain();
          return isIdCollision
              ? onIdTaken(write)
              : settle(write, status, reply.versions().length == 0 ? 0 : reply.versions()[item]);
        });
  }

  private boolean settle(PendingWrite<WriteResult> write, TableStatus status, long version) {
    return switch (status) {
      case STORED -> done(write, new Written(versions.of(version)));
      case CONFLICT ->
          done(
              write,
              mayApplyLater(write)
                  ? new UnknownWrite("an earlier attempt may still take effect")
                  : new Conflict(versions.of(version)));
      case ID_TAKEN -> onIdTaken(write);
      case FORGOTTEN -> onIdTooOld(write);
      case BUSY -> onNoCapacity(write, Failure.busy("partition"));
      case FULL -> onFull(write);
      case UNRECOVERABLE -> refuse(write, Failure.UNRECOVERABLE);
      // The partitions were created before the table existed.
      case NO_SUCH_TABLE, NO_REPLICA -> onNoReplica(write, table);
      case UNAVAILABLE, DAMAGED -> retryLater();
    };
  }

  /** Whether an earlier attempt may still be stored, once the key has no value again. */
  private static boolean mayApplyLater(PendingWrite<WriteResult> write) {
    return write.isUncertain() && write.condition() == TableWrite.ABSENT;
  }
}
