package dev.ringo.request.object;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.model.Failure;
import dev.ringo.model.ReadException;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionId;
import dev.ringo.request.RequestSender;
import dev.ringo.ring.DomainName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Removes versions of one key for good. Conditional appends to one key would conflict with each
 * other, so the removals have no condition: one that has missed a change of its version's lock has
 * no effect. Those, and null versions, which a put can replace, then take a conditional append.
 */
public record VersionRemovals(ObjectLog log, ClusterView view, DomainName domain, byte[] key) {

  /** The maximum number of versions in one call. */
  public static final int MAX_VERSIONS = 1000;

  private static final Failure NO_MAJORITY =
      new Failure(
          Failure.Reason.UNAVAILABLE,
          "removing a version needs a majority of the nodes: start or forget the missing ones");

  /**
   * A request to remove one version.
   *
   * @param check receives the version if it is live, and throws to refuse. It may run several times
   */
  public record Removal(VersionId id, Consumer<Optional<ObjectVersion>> check) {}

  /** Returns for each request the version that it has removed, or its failure. */
  public List<CompletionStage<Optional<ObjectVersion>>> remove(List<Removal> removals) {
    CompletionStage<Map<EntryId, ObjectVersion>> before = live(removals);
    // A version that is named many times gets one entry.
    Map<VersionId, CompletionStage<EntryId>> entries = new ConcurrentHashMap<>();
    List<CompletableFuture<Optional<ObjectVersion>>> appends =
        removals.stream()
            .map(it -> before.thenCompose(live -> append(it, live, entries)).toCompletableFuture())
            .toList();
    CompletionStage<Map<EntryId, ObjectVersion>> after =
        CompletableFuture.allOf(appends.toArray(CompletableFuture<?>[]::new))
            .exceptionally(reportedByItsOwnStage -> null)
            .thenCompose(done -> before)
            .thenCompose(live -> live.isEmpty() ? before : live(removals));
    List<CompletionStage<Optional<ObjectVersion>>> results = new ArrayList<>();
    for (int i = 0; i < removals.size(); i++) {
      Removal removal = removals.get(i);
      results.add(
          appends
              .get(i)
              .thenCompose(
                  version ->
                      after.thenCompose(
                          live ->
                              removal.id().isNull() || live.containsKey(removal.id().entry())
                                  ? removeIfUnchanged(removal)
                                  : completedFuture(version))));
    }
    return results;
  }

  /** Removes versions, the last one after all others. Fails unless a check passes for each. */
  public CompletionStage<Void> removeInOrder(
      List<ObjectVersion> versions, Consumer<ObjectVersion> check) {
    versions.forEach(check);
    List<Removal> all =
        versions.stream()
            .map(it -> new Removal(new VersionId(it.entry().origin()), now -> now.ifPresent(check)))
            .toList();
    int last = Math.max(0, all.size() - 1);
    return RequestSender.all(remove(all.subList(0, last)))
        .thenCompose(others -> RequestSender.all(remove(all.subList(last, all.size()))))
        .thenAccept(removed -> {});
  }

  /** Returns the live versions that are named by an id other than null, by their origins. */
  private CompletionStage<Map<EntryId, ObjectVersion>> live(List<Removal> removals) {
    List<EntryId> origins =
        removals.stream()
            .map(Removal::id)
            .filter(id -> !id.isNull())
            .map(VersionId::entry)
            .toList();
    return origins.isEmpty()
        ? completedFuture(Map.of())
        : log.versions(domain, key, history -> history.withOrigins(origins))
            .thenApply(
                all -> all.stream().collect(Collectors.toMap(it -> it.entry().origin(), it -> it)));
  }

  private CompletionStage<Optional<ObjectVersion>> append(
      Removal removal,
      Map<EntryId, ObjectVersion> live,
      Map<VersionId, CompletionStage<EntryId>> entries) {
    Optional<ObjectVersion> version = Optional.ofNullable(live.get(removal.id().entry()));
    if (version.map(ObjectVersion::id).orElse(removal.id()).isNull()) {
      return completedFuture(Optional.empty());
    }
    removal.check().accept(version);
    if (version.isEmpty()) {
      return completedFuture(version);
    } else if (view.isInMinority()) {
      throw new ReadException(NO_MAJORITY.withMissing(view.missing()));
    }
    Metadata entry = Attributes.removalOf(version.get()).applyTo(Metadata.NONE);
    return entries
        .computeIfAbsent(removal.id(), any -> log.append(domain, key, Content.EMPTY, entry))
        .thenApply(stored -> version);
  }

  private CompletionStage<Optional<ObjectVersion>> removeIfUnchanged(Removal removal) {
    return log.decide(
        domain,
        key,
        Optional.of(removal.id()),
        version -> {
          removal.check().accept(version);
          return version.map(Attributes::removalOf);
        });
  }
}
