package dev.ringo.client.internal;

import dev.ringo.replica.CopyReader.ReadReply;
import dev.ringo.replica.CopyReader.ReadStatus;
import dev.ringo.replica.OwnedReadRequest;
import dev.ringo.replica.OwnedReadRequest.OwnedEntries;
import dev.ringo.client.Failure;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.Reply;
import java.time.Duration;
import java.util.List;

/**
 * A client's gets from a sealed chunk, in batches. The first node of the chunk answers from its
 * closed copy, which needs no confirmation. If it cannot, a get completes with {@link #PASSED_ON}
 * or {@link #SILENT}, and its caller must ask for it alone.
 */
final class SealedGetLane extends Lane<ReadReply, KeyRead<ReadReply>> {
  /** The key of the lane, whose gets all want at most as many values and bytes. */
  record Key(DomainName domain, long number, int most, int bytes) {}

  static final ReadReply PASSED_ON = ReadReply.failed(0, ReadStatus.NO_COPY);

  /**
   * The outcome if the node does not answer in time, so that another node should be asked first.
   */
  static final ReadReply SILENT = ReadReply.failed(0, ReadStatus.BUSY);

  private static final Duration REPLY_TIMEOUT = Duration.ofMillis(300);

  /** Time for which the node is not asked after it failed to answer. */
  private static final Duration SKIP_NODE = Duration.ofSeconds(2);

  private final Key key;
  private final ChunkId chunk;
  private long lastSent;
  private long skipsUntilNanos = System.nanoTime();

  /** The outcome of all gets while the node is skipped. */
  private ReadReply whileSkipped = PASSED_ON;

  SealedGetLane(Key key, Messenger messenger) {
    super(messenger);
    this.key = key;
    this.chunk = ChunkId.of(key.number(), key.domain());
  }

  /** Idle lanes are removed at once, because a domain may have very many chunks. */
  @Override
  protected Duration lingers() {
    return skipsNode() ? SKIP_NODE : Duration.ZERO;
  }

  @Override
  protected Duration replyTimeout(Duration usual) {
    return REPLY_TIMEOUT;
  }

  private boolean skipsNode() {
    return System.nanoTime() - skipsUntilNanos < 0;
  }

  @Override
  protected void send(long number, List<KeyRead<ReadReply>> gets) {
    if (number == lastSent) {
      skipNode(SILENT);
    } else if (!messenger().membership().isFirstNodeReachable(chunk)) {
      completeBatch(List.of(), PASSED_ON);
    } else if (skipsNode()) {
      completeBatch(List.of(), whileSkipped);
    } else {
      lastSent = number;
      List<byte[]> keys = gets.stream().map(KeyRead::key).toList();
      messenger()
          .toOwnersNode(
              OwnedReadRequest.ofClosedCopy(
                  chunk, keys, key.most(), key.bytes(), number, messenger().replyTo()));
    }
  }

  @Override
  protected void received(Reply reply) {
    if (reply instanceof OwnedEntries entries) {
      // A slow disk answers only some keys. Single gets are read in parallel.
      completeBatch(entries.found(), PASSED_ON);
    } else {
      skipNode(PASSED_ON);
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
    return PASSED_ON;
  }
}
