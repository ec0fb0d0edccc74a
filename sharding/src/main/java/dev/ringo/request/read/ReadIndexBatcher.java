package dev.ringo.request.read;

import dev.ringo.model.Failure;
import dev.ringo.replica.read.OwnedReadReply;
import dev.ringo.replica.read.OwnedReadRequest;
import dev.ringo.replication.OwnedLog;
import dev.ringo.request.ConfirmedReadBatcher;
import dev.ringo.request.KeyRead;
import dev.ringo.request.Messenger;
import dev.ringo.ring.ChunkId;
import java.util.List;
import java.util.Optional;

/**
 * Confirms the commit index of a domain's newest chunk for all waiting gets, which then read this
 * node's replica. Without a confirmation, the result is empty.
 */
final class ReadIndexBatcher extends ConfirmedReadBatcher<Optional<OwnedLog>> {

  record Key(ChunkId chunk) {}

  ReadIndexBatcher(Key key, Messenger messenger) {
    super(key.chunk(), false, messenger);
  }

  @Override
  protected OwnedReadRequest requestFor(long requestId, List<byte[]> keys) {
    return super.requestFor(requestId, List.of());
  }

  @Override
  protected void onConfirmed(OwnedReadReply reply) {
    Optional<OwnedLog> log = ((OwnedReadRequest.ReadIndex) reply).log();
    takeBatch().forEach(read -> complete(read, log));
  }

  @Override
  protected void askOwner(long request, List<byte[]> keys) {
    takeBatch().forEach(read -> complete(read, Optional.empty()));
  }

  @Override
  protected Optional<OwnedLog> failed(KeyRead<Optional<OwnedLog>> read, Failure failure) {
    return Optional.empty();
  }
}
