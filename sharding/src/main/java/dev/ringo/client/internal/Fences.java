package dev.ringo.client.internal;

import dev.ringo.client.Failure;
import java.util.concurrent.CompletionStage;
import static java.util.concurrent.CompletableFuture.completedFuture;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.client.ReadException;
import dev.ringo.entity.EnforceFence;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.ChunkId;
/** Has the owner of a bucket's open chunk enforce its {@link dev.ringo.retention.WriteFence}. */
record Fences(StatusClient client) {
private static final Failure NO_OWNER = new Failure(Failure.Reason.UNAVAILABLE, "timed out waiting for the owner of the bucket's newest chunk");

/**
 * Completes when a read finds every entry that will ever pass the fence which this member has stored on a majority. Fails with a {@link ReadException}.
 */
CompletionStage<Void> enforce(DomainName internalName, long deadlineNanos) {
return client.newestChunk(internalName, Erasures.remaining(deadlineNanos))
.thenCompose(newest -> enforce(internalName, newest.number(), deadlineNanos));
}

private CompletionStage<Void> enforce(DomainName internalName, long number, long deadlineNanos) {
ChunkId chunk = ChunkId.of(number, internalName);
RetentionPolicy policy = client.catalog.policy(internalName);
return RequestSender.get(client.system).<EnforceFence.Enforced>ask(deadlineNanos,
(request, messenger) -> messenger.toOwner(new EnforceFence(request, chunk, policy, messenger.replyTo())),
reply -> reply.chunks() > 0 || client.catalog.isDeleted(internalName))
.thenCompose(reply -> {
long chunks = reply.orElseThrow(() -> new ReadException(NO_OWNER)).chunks();
if (chunks == 0) {
throw new ReadException(Failure.NO_SUCH_DOMAIN);
}
return chunks > number + 1 ? enforce(internalName, chunks - 1, deadlineNanos) : completedFuture(null);
});
}
}
