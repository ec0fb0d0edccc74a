package dev.ringo.client.internal;

import dev.ringo.client.ChunkCopies;
import dev.ringo.client.ScanCursor;
import dev.ringo.storage.log.CopyLog;
import dev.ringo.storage.log.Selection;
import dev.ringo.replica.CopyReader;
import dev.ringo.replica.CopyReader.ReadReply;
import dev.ringo.replica.CopyReader.ReadStatus;
import dev.ringo.replication.CopiesAt;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The search for entries that no retry can read, because they are damaged in each copy. */
record LostEntries(StatusClient client, KnownChunks chunks) {

  /**
   * Returns the place behind the first entry of a scan if this entry is lost; empty if a copy does
   * not answer, or a missing node may have another one.
   */
  CompletionStage<Optional<ScanCursor>> behind(
      DomainName domain, ScanCursor from, Duration timeout) {
    ScanCursor place = chunks.live(domain, from);
    ChunkId chunk = ChunkId.of(place.chunk(), domain);
    return client
        .copiesOf(chunk, timeout)
        .thenCompose(
            found ->
                RequestSender.all(
                    newestList(found).stream()
                        .map(copy -> isDamaged(copy, chunk, place.index(), timeout))
                        .toList()))
        .thenCombine(
            client.health(timeout),
            (damaged, health) ->
                damaged.isEmpty() || damaged.contains(false) || !health.missingNodes().isEmpty()
                    ? Optional.empty()
                    : Optional.of(new ScanCursor(place.chunk(), place.index() + 1)));
  }

  private static List<ReplicaId> newestList(ChunkCopies found) {
    return found.copies().stream()
        .map(copy -> copy.state().list())
        .max(Comparator.naturalOrder())
        .map(CopiesAt::copies)
        .map(copies -> List.copyOf(copies.members()))
        .orElse(List.of());
  }

  private CompletionStage<Boolean> isDamaged(
      ReplicaId copy, ChunkId chunk, long index, Duration timeout) {
    return client
        .view
        .<CopyReader.Command, ReadReply>ask(
            copy.node(),
            CopyReader.NAME,
            replyTo ->
                new CopyReader.Read(
                    Optional.of(copy),
                    chunk,
                    Selection.ALL,
                    index,
                    index,
                    1,
                    CopyLog.MAX_READ_BYTES,
                    0,
                    0,
                    replyTo),
            timeout)
        .thenApply(reply -> reply.filter(it -> it.status() == ReadStatus.DAMAGED).isPresent());
  }
}
