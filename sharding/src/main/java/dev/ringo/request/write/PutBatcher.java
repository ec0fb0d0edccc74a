package dev.ringo.request.write;

import dev.ringo.entity.ConditionalPutBatch;
import dev.ringo.entity.PutBatch;
import dev.ringo.entity.PutReply;
import dev.ringo.format.EntryId;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutSequence;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.replication.PutCondition;
import dev.ringo.replication.PutStatus;
import dev.ringo.request.KnownChunks;
import dev.ringo.request.Messenger;
import dev.ringo.request.PendingWrite;
import dev.ringo.request.WriteBatcher;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.Reply;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Batches a client's puts to the newest chunk of one domain that need the same acknowledgement. */
sealed class PutBatcher extends WriteBatcher<PutResult> permits RestoreBatcher {

  /**
   * The key of a batcher.
   *
   * @param all whether all replicas must acknowledge an entry, not only those in sync
   * @param areRestored whether the entries keep their original ids, and may already be stored
   * @param hasUnusedKeys whether no other put has used the entries' idempotency keys
   * @param unlockedAt see {@link PutChecks}
   */
  record Key(
      DomainName domain,
      boolean all,
      boolean areRestored,
      boolean hasUnusedKeys,
      Optional<PutSequence> sequence,
      Optional<Instant> unlockedAt) {}

  private static final Failure KEYS_UNKNOWN =
      new Failure(
          Reason.UNAVAILABLE,
          "an unavailable replica may have a put with this idempotency key: try again when the"
              + " missing nodes are back or forgotten");

  private static final Failure PROTECTED =
      new Failure(Reason.BUSY, "a legal hold or a lock was set during this write: try again");

  private final Key key;
  private final KnownChunks chunks;

  /** The number of the chunk that the batch is sent to. */
  private long number;

  private ChunkId chunkId;

  /** Whether the last reply said that no node has a replica of the domain. */
  private boolean isWithoutReplicas;

  /** Whether the last reply said that the owner cannot check idempotency keys. */
  private boolean areKeysUnknown;

  /** How often the batch was sent. */
  private int attempts;

  /** How many of these attempts were refused as a whole. */
  private int refusals;

  private boolean isResentAfterRefusal;

  /** The puts of the batch that no earlier batch can have stored. */
  private List<PendingWrite<PutResult>> unsentBefore = List.of();

  PutBatcher(Key key, KnownChunks chunks, Messenger messenger) {
    super(messenger);
    this.key = key;
    this.chunks = chunks;
  }

  /** Idle batchers are removed immediately, because a client may put to very many domains. */
  @Override
  protected Duration idleTimeout() {
    return Duration.ZERO;
  }

  @Override
  protected Optional<PutSequence> sequence() {
    return key.sequence();
  }

  @Override
  protected boolean hasErasedKeys() {
    return true;
  }

  @Override
  protected void begin(PendingWrite<PutResult> first) {
    attempts = 0;
    refusals = 0;
    number = chunkOf(first);
    chunkId = ChunkId.of(number, key.domain());
  }

  @Override
  protected boolean canAddToBatch(PendingWrite<PutResult> next) {
    return chunkOf(next) == number;
  }

  @Override
  protected void postdate(PendingWrite<PutResult> put, long second) {
    put.postdate(second);
  }

  /** Returns the number of the chunk to which a put has to be sent. */
  protected long chunkOf(PendingWrite<PutResult> put) {
    return put.isUncertain() ? put.uncertainIn() : chunks.of(key.domain()) - 1;
  }

  @Override
  protected long chunk() {
    return number;
  }

  @Override
  protected void send(long request, List<PendingWrite<PutResult>> puts, byte[] entries) {
    boolean areNew = !key.areRestored() && puts.stream().noneMatch(PendingWrite::isUncertain);
    if (attempts++ == 0) {
      unsentBefore = areNew ? puts : puts.stream().filter(put -> !put.isUncertain()).toList();
    }
    isResentAfterRefusal = refusals > 0;
    Origin origin = Origin.ofWriter(areNew, key.hasUnusedKeys());
    PutBatch batch =
        new PutBatch(request, chunkId, key.all(), origin, entries, messenger().replyTo());
    List<Optional<PutCondition>> conditions =
        puts.stream().allMatch(put -> put.putCondition().isEmpty())
            ? List.of()
            : puts.stream().map(PendingWrite::putCondition).toList();
    messenger()
        .toOwner(
            conditions.isEmpty() && key.unlockedAt().isEmpty()
                ? batch
                : new ConditionalPutBatch(batch, conditions, key.unlockedAt()));
  }

  @Override
  protected PutResult notStored(Failure failure) {
    return new PutResult.NotStored(failure);
  }

  @Override
  protected Optional<Failure> timeoutCause() {
    if (areKeysUnknown) {
      return Optional.of(KEYS_UNKNOWN);
    }
    return isWithoutReplicas ? Optional.of(Failure.NO_REPLICA) : Optional.empty();
  }

  @Override
  protected void onReply(Reply response) {
    PutReply reply = (PutReply) response;
    chunks.learn(key.domain(), reply.chunks());
    if (refusesAll(reply)) {
      if (++refusals == attempts) {
        unsentBefore.forEach(PendingWrite::markNotStored);
      } else if (!isResentAfterRefusal) {
        // A slow owner refuses all attempts together, which makes the outcome certain.
        return;
      }
    }
    areKeysUnknown = reply.statuses()[0] == PutStatus.UNAVAILABLE && reply.ids().length > 0;
    isWithoutReplicas = reply.statuses()[0] == PutStatus.NO_REPLICA;
    settle(
        reply.statuses(),
        reply.horizonSeconds(),
        (put, status, item) -> settle(put, status, reply, item));
  }

  private boolean refusesAll(PutReply reply) {
    return reply.statuses()[0] == PutStatus.NO_SUCH_DOMAIN
        ? !mayExist()
        : reply.statuses()[0] == PutStatus.FULL
            && Stream.of(reply.statuses()).allMatch(PutStatus.FULL::equals);
  }

  /** Whether the domain may exist although the chunk's owner has not found it. */
  private boolean mayExist() {
    // Clients learn of later chunks only when these exist.
    return number > 0 || messenger().isDeleted(key.domain());
  }

  private boolean settle(PendingWrite<PutResult> put, PutStatus status, PutReply reply, int item) {
    return switch (status) {
      case STORED -> done(put, stored(reply, item));
      case ID_TAKEN -> onIdTaken(put);
      // The existing entry may be an earlier attempt of this put.
      case ID_TAKEN_BY_IDENTICAL -> !put.isUncertain() && onIdTaken(put);
      case SEALED -> {
        // The chunk is sealed, so no message that is still in flight can store the entry.
        put.markNotStored();
        yield false;
      }
      case NO_SUCH_DOMAIN ->
          mayExist() ? onNoReplica(put, key.domain()) : refuse(put, Failure.NO_SUCH_DOMAIN);
      case DAMAGED, UNAVAILABLE -> retryLater();
      case IDEMPOTENCY_KEY_REUSED -> {
        // If an earlier attempt had stored it, the owner would have recognised its contents.
        put.markNotStored();
        yield refuse(
            put,
            new Failure(
                Reason.IDEMPOTENCY_KEY_REUSED,
                "the idempotency key was used for another key or value: this entry is not stored;"
                    + " put it with a new idempotency key"));
      }
      case CONFLICT -> {
        put.markNotStored();
        yield done(put, ConditionalPuts.KEY_EXISTS);
      }
      case PROTECTED -> refuse(put, PROTECTED);
      case FORGOTTEN -> onIdRejected(put);
      case BUSY -> onNoCapacity(put, Failure.busy("domain"));
      case TOO_MANY_IDEMPOTENCY_KEYS ->
          onNoCapacity(
              put,
              new Failure(
                  Reason.BUSY,
                  "more puts with idempotency keys arrive than ringo.domain.idempotency-keys"
                      + " allows"));
      case FULL -> onFull(put);
      case UNRECOVERABLE -> refuse(put, Failure.UNRECOVERABLE);
      case NO_REPLICA -> onNoReplica(put, key.domain());
    };
  }

  /** Handles a put whose id predates the deduplication window or an erasure of its key. */
  protected boolean onIdRejected(PendingWrite<PutResult> put) {
    return onIdTooOld(put);
  }

  private PutResult stored(PutReply reply, int item) {
    long holder = reply.chunkOf(item, number);
    ChunkId chunk = holder == number ? chunkId : ChunkId.of(holder, key.domain());
    return new PutResult.Stored(reply.owner(), chunk, new EntryId(reply.ids()[item]));
  }
}
