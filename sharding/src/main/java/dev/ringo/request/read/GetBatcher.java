package dev.ringo.request.read;

import dev.ringo.model.Failure;
import dev.ringo.replica.read.OwnedReadReply;
import dev.ringo.replica.read.OwnedReadRequest;
import dev.ringo.replica.read.OwnedReadRequest.OwnedEntries;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.request.ConfirmedReadBatcher;
import dev.ringo.request.KeyRead;
import dev.ringo.request.Messenger;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Batches a client's gets from the newest chunk of a domain. Without a confirmed reply, a get
 * completes with {@link ReadStatus#UNAVAILABLE}, and its caller must ask the owner.
 */
final class GetBatcher extends ConfirmedReadBatcher<ReadReply> {

  /** Identifies a batcher, whose gets all have the same value limit. */
  record Key(DomainName domain, long number, int max, boolean isNewest) {}

  private static final ReadReply NOT_CONFIRMED = ReadReply.failed(0, ReadStatus.UNAVAILABLE);

  private final Key key;

  GetBatcher(Key key, Messenger messenger) {
    super(ChunkId.of(key.number(), key.domain()), false, messenger);
    this.key = key;
  }

  @Override
  protected OwnedReadRequest requestFor(long requestId, List<byte[]> keys) {
    return new OwnedReadRequest(
        chunk(),
        keys,
        requestId,
        messenger().replyTo(),
        OptionalInt.of(key.max()),
        OptionalInt.empty(),
        key.isNewest(),
        Optional.empty());
  }

  @Override
  protected void onConfirmed(OwnedReadReply reply) {
    List<ReadReply> found = ((OwnedEntries) reply).found();
    List<KeyRead<ReadReply>> reads = takeBatch();
    for (int i = 0; i < found.size(); i++) {
      complete(reads.get(i), found.get(i));
    }
    requeue(reads.subList(found.size(), reads.size()).stream().filter(r -> !r.isDone()).toList());
  }

  @Override
  protected void askOwner(long request, List<byte[]> keys) {
    takeBatch().forEach(read -> complete(read, NOT_CONFIRMED));
  }

  @Override
  protected ReadReply failed(KeyRead<ReadReply> read, Failure failure) {
    return NOT_CONFIRMED;
  }
}
