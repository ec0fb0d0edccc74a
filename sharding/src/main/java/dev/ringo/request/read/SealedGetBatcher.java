package dev.ringo.request.read;

import dev.ringo.model.Failure;
import dev.ringo.replica.read.OwnedReadRequest;
import dev.ringo.replica.read.OwnedReadRequest.OwnedEntries;
import dev.ringo.replica.read.ReplicaReader.ReadReply;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.request.Batcher;
import dev.ringo.request.KeyRead;
import dev.ringo.request.Messenger;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.Reply;
import java.time.Duration;
import java.util.List;

/**
 * Batches a client's gets from a sealed chunk. The first node of the chunk answers from its closed
 * replica, which needs no confirmation. If it cannot, a get completes with {@link #FALL_BACK} or
 * {@link #UNRESPONSIVE}, and its caller must send it individually.
 */
final class SealedGetBatcher extends Batcher<ReadReply, KeyRead<ReadReply>> {
  /** Identifies a batcher, whose gets all have the same value and byte limits. */
  record Key(DomainName domain, long number, int max, int bytes) {}

  static final ReadReply FALL_BACK = ReadReply.failed(0, ReadStatus.NO_REPLICA);

  /**
   * The outcome if the node does not respond in time, so that another node should be asked first.
   */
  static final ReadReply UNRESPONSIVE = ReadReply.failed(0, ReadStatus.BUSY);

  private static final Duration REPLY_TIMEOUT = Duration.ofMillis(300);

  /** Time for which the node is not asked after it failed to answer. */
  private static final Duration SKIP_NODE = Duration.ofSeconds(2);

  private final Key key;
  private final ChunkId chunk;
  private long lastSent;
  private long skipsUntilNanos = System.nanoTime();

  /** The outcome of all gets while the node is skipped. */
  private ReadReply whileSkipped = FALL_BACK;

  SealedGetBatcher(Key key, Messenger messenger) {
    super(messenger);
    this.key = key;
    this.chunk = ChunkId.of(key.number(), key.domain());
  }

  /** Idle batchers are removed immediately, because a domain may have very many chunks. */
  @Override
  protected Duration idleTimeout() {
    return skipsNode() ? SKIP_NODE : Duration.ZERO;
  }

  @Override
  protected Duration replyTimeout(Duration defaultTimeout) {
    return REPLY_TIMEOUT;
  }

  private boolean skipsNode() {
    return System.nanoTime() - skipsUntilNanos < 0;
  }

  @Override
  protected void send(long number, List<KeyRead<ReadReply>> gets) {
    if (number == lastSent) {
      skipNode(UNRESPONSIVE);
    } else if (!messenger().membership().isFirstNodeResponsive(chunk)) {
      completeBatch(List.of(), FALL_BACK);
    } else if (skipsNode()) {
      completeBatch(List.of(), whileSkipped);
    } else {
      lastSent = number;
      List<byte[]> keys = gets.stream().map(KeyRead::key).toList();
      messenger()
          .toOwnersNode(
              OwnedReadRequest.ofClosedReplica(
                  chunk, keys, key.max(), key.bytes(), number, messenger().replyTo()));
    }
  }

  @Override
  protected void onReply(Reply reply) {
    if (reply instanceof OwnedEntries entries) {
      // With a slow disk, the reply covers only some keys. The others are read individually, in
      // parallel.
      completeBatch(entries.found(), FALL_BACK);
    } else {
      skipNode(FALL_BACK);
    }
  }

  private void skipNode(ReadReply outcome) {
    skipsUntilNanos = System.nanoTime() + SKIP_NODE.toNanos();
    whileSkipped = outcome;
    completeBatch(List.of(), outcome);
  }

  private void completeBatch(List<ReadReply> first, ReadReply others) {
    List<KeyRead<ReadReply>> gets = takeBatch();
    for (int i = 0; i < gets.size(); i++) {
      complete(gets.get(i), i < first.size() ? first.get(i) : others);
    }
  }

  @Override
  protected ReadReply failed(KeyRead<ReadReply> get, Failure failure) {
    return FALL_BACK;
  }
}
