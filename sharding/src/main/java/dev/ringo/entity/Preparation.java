package dev.ringo.entity;

import akka.actor.typed.javadsl.ActorContext;
import dev.ringo.catalog.Catalog;
import dev.ringo.entity.PrepareChunk.CreatePrepared;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.PreparedCreation;
import dev.ringo.replication.Takeover;
import java.util.Optional;

/**
 * Runs the {@link PreparedCreation} of an entity whose chunk does not exist yet. It needs no timer,
 * because the previous chunk's owner repeats its request.
 */
final class Preparation {
  /** The result of a sync of the catalog. */
  record CatalogRead(boolean hasQuorum) implements OwnerMessage {}

  /** Unresponsive nodes are passed over after the rollover timeout divided by this. */
  private static final int TIMEOUT_DIVISOR = 4;

  private final ActorContext<OwnerMessage> context;
  private final Catalog catalog;
  private final ChunkInfo info;
  private final PreparedCreation creation;
  private Optional<PrepareChunk> unanswered = Optional.empty();
  private boolean isCatalogRead;

  Preparation(
      ActorContext<OwnerMessage> context,
      SurveyedNodes nodes,
      ChunkInfo info,
      OwnerSettings settings) {
    this.context = context;
    this.catalog = Catalog.get(context.getSystem());
    this.info = info;
    this.creation =
        new PreparedCreation(nodes, info, settings.rolloverTimeout().toNanos() / TIMEOUT_DIVISOR);
  }

  void onRequest(PrepareChunk request) {
    unanswered = Optional.of(request);
    creation.prepare(request.isUrgent());
    if (!isCatalogRead) {
      context.pipeToSelf(
          catalog.sync(), (hasQuorum, failure) -> new CatalogRead(failure == null && hasQuorum));
    }
    replyIfReady();
  }

  void onCatalogRead(CatalogRead read) {
    isCatalogRead |= read.hasQuorum();
    replyIfReady();
  }

  void onSurveyReply(ReplicaHost.FindReplicaReply reply) {
    creation.onReply(reply.survey(), reply.answer());
    replyIfReady();
  }

  private void replyIfReady() {
    if (isCatalogRead && unanswered.isPresent()) {
      PrepareChunk request = unanswered.get();
      creation
          .result()
          .ifPresent(
              prepared -> {
                unanswered = Optional.empty();
                request.replyTo().tell(new PrepareChunk.PrepareReply(request.request(), prepared));
              });
    }
  }

  /** See {@link PreparedCreation#withdraw}. */
  void withdraw() {
    creation.withdraw();
  }

  /** Returns the claim that creates the chunk, if the catalog lists the domain without it. */
  Optional<Takeover.Claimable> claim(CreatePrepared request) {
    boolean isUnlisted =
        catalog.find(info.domain()).filter(entry -> entry.chunks() <= info.number()).isPresent();
    return creation
        .claim(request.permit())
        .filter(claim -> isUnlisted && info.equals(request.create().info()));
  }
}
