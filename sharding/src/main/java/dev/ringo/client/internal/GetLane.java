package dev.ringo.client.internal;

import dev.ringo.replica.CopyReader.ReadReply;
import dev.ringo.replica.CopyReader.ReadStatus;
import dev.ringo.replica.OwnedReadReply;
import dev.ringo.replica.OwnedReadRequest.OwnedEntries;
import dev.ringo.client.Failure;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.OptionalInt;

/**
 * A client's gets from the newest chunk of a domain. Without a confirmed answer, a get completes
 * with {@link ReadStatus#UNAVAILABLE}, and its caller must ask the owner.
 */
final class GetLane extends ConfirmedLane<ReadReply> {

  /** The key of the lane, whose gets all want at most as many values. */
  record Key(DomainName domain, long number, int most) {}

  private static final ReadReply NOT_CONFIRMED = ReadReply.failed(0, ReadStatus.UNAVAILABLE);

  private final int most;

  GetLane(Key key, Messenger messenger) {
    super(ChunkId.of(key.number(), key.domain()), false, messenger);
    this.most = key.most();
  }

  @Override
  protected OptionalInt mostValues() {
    return OptionalInt.of(most);
  }

  @Override
  protected void confirmed(OwnedReadReply answer) {
    List<ReadReply> found = ((OwnedEntries) answer).found();
    List<KeyRead<ReadReply>> reads = takeBatch();
    for (int i = 0; i < found.size(); i++) {
      complete(reads.get(i), found.get(i));
    }
    again(reads.subList(found.size(), reads.size()).stream().filter(r -> !r.isDone()).toList());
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
