package dev.ringo.client;

import dev.ringo.format.EntryId;
import dev.ringo.client.Failure.Reason;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;

public sealed interface PutResult {

  /** The entry is stored exactly once, on as many copies as the put asked for. */
  record Stored(NodeName owner, ChunkId chunk, EntryId entry) implements PutResult {}

  /** The entry is not stored and never will be. */
  record NotStored(Failure failure) implements PutResult, FailedResult {}

  /** The deadline passed, or the answer was lost: the entry may be stored, now or later, or not. */
  record Unknown(String message) implements PutResult, FailedResult {

    @Override
    public Failure failure() {
      return new Failure(Reason.TIMEOUT, message);
    }
  }
}
