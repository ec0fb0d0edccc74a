package dev.ringo.request.read;

import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.model.Failure;
import dev.ringo.replica.read.OwnedReadReply;
import dev.ringo.replica.read.OwnedReadRequest;
import dev.ringo.replica.read.OwnedReadRequest.OwnedEntries;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replication.OwnedLog;
import dev.ringo.request.ConfirmedReadBatcher;
import dev.ringo.request.KeyRead;
import dev.ringo.request.Messenger;
import dev.ringo.ring.ChunkId;
import java.util.List;
import java.util.Optional;

/**
 * Confirms the commit index of a domain's newest chunk for all waiting gets. Without a
 * confirmation, the result is empty, and the caller must ask the owner.
 */
final class GetBatcher extends ConfirmedReadBatcher<Optional<GetBatcher.Confirmed>> {

  /** Identifies a batcher. A member that reads its own replica needs no values. */
  record Key(ChunkId chunk, Mode mode, boolean needsValues) {}

  /** The owner's log, and the key's values in it if they are needed. */
  record Confirmed(OwnedLog log, Optional<ReadReply> reply) {}

  private final Key key;

  GetBatcher(Key key, Messenger messenger) {
    super(key.chunk(), false, messenger);
    this.key = key;
  }

  @Override
  protected OwnedReadRequest requestFor(long requestId, List<byte[]> keys) {
    return new OwnedReadRequest(
        chunk(),
        key.needsValues() ? keys : List.of(),
        requestId,
        messenger().replyTo(),
        key.mode());
  }

  @Override
  protected void onConfirmed(OwnedReadReply reply) {
    OwnedEntries entries = (OwnedEntries) reply;
    List<KeyRead<Optional<Confirmed>>> reads = takeBatch();
    int answered = key.needsValues() ? entries.found().size() : reads.size();
    for (int i = 0; i < answered; i++) {
      Optional<ReadReply> found =
          key.needsValues() ? Optional.of(entries.found().get(i)) : Optional.empty();
      complete(reads.get(i), entries.log().map(log -> new Confirmed(log, found)));
    }
    requeue(reads.subList(answered, reads.size()).stream().filter(r -> !r.isDone()).toList());
  }

  @Override
  protected void askOwner(long request, List<byte[]> keys) {
    takeBatch().forEach(read -> complete(read, Optional.empty()));
  }

  @Override
  protected Optional<Confirmed> failed(KeyRead<Optional<Confirmed>> read, Failure failure) {
    return Optional.empty();
  }
}
