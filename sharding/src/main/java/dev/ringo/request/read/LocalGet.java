package dev.ringo.request.read;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.lookup.ChunkRange;
import dev.ringo.lookup.ValueMerge;
import dev.ringo.lookup.ValuePage;
import dev.ringo.lookup.ValueSearch;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.model.ReadException;
import dev.ringo.model.Value;
import dev.ringo.replica.read.LookupRequest;
import dev.ringo.request.read.Locator.Located;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A get on a node that has all chunks of its domain. Once the in-sync replicas have confirmed the
 * commit index, one step on one thread looks the key up, reads it and verifies it. The {@link
 * Locator} searches the cluster only if that step cannot answer, or is late.
 */
final class LocalGet {
  private final Locator locator;
  private final ReadRequest open;
  private final ReplyBudget budget;
  private final CompletableFuture<Located> outcome = new CompletableFuture<>();

  /** The search of the cluster; null until it begins. */
  private CompletionStage<Located> search;

  /** Prepares a get, given its request to the newest chunk. */
  LocalGet(Locator locator, ReadRequest open, ReplyBudget budget) {
    this.locator = locator;
    this.open = open;
    this.budget = budget;
  }

  /** Whether this node is likely to have all that the get needs. Does no I/O. */
  boolean isPossible() {
    return locator.reader().mayReadOwn(open)
        && !locator.chunks().isUnindexed(open.domain())
        && (open.number() == 0 || locator.nodes().isCoveredHere(open.domain(), sealed()));
  }

  CompletionStage<Located> run() {
    locator
        .reader()
        .readOwnThen(open, budget, this::read, this::hedge)
        .thenCompose(
            found -> found.map(it -> locator.firstValues(it, open, budget)).orElseGet(this::search))
        .whenComplete(
            (found, failure) -> {
              if (failure == null) {
                outcome.complete(found);
              } else {
                outcome.completeExceptionally(failure);
              }
            });
    return outcome;
  }

  private ChunkRange sealed() {
    return ChunkRange.sealed(0, open.number() - 1);
  }

  /** Adds the sealed chunks to the result of the open one. Blocks. */
  private Optional<Located> read(ChunkRead.Result ofOpen) {
    Located found = Located.of(open, ofOpen);
    ValuePage<Value> newest = found.page();
    boolean isBackward = open.mode() == Mode.NEWEST;
    if (ofOpen.chunks() > open.number() + 1 || (isBackward && !newest.remaining().isEmpty())) {
      return Optional.empty();
    } else if (open.number() == 0 || (isBackward && !newest.values().isEmpty())) {
      return Optional.of(found);
    }
    return readSealed()
        .map(older -> found.with(isBackward ? newest.followedBy(older) : older.followedBy(newest)));
  }

  private Optional<ValuePage<Value>> readSealed() {
    ValueSearch search = new ValueSearch(open.mode(), sealed(), open.maxBytes());
    try {
      return locator
          .nodes()
          .askOwn(
              open.domain(),
              search.range(),
              new LookupRequest.Values(open.selection().key(), open.selection().times(), search),
              result -> locator.decode(open, result, budget))
          .map(reply -> new ValueMerge<>(search, reply, Locator::sizeOf))
          .filter(merge -> merge.advance().isEmpty())
          .map(ValueMerge::page);
    } catch (DamagedEntryException | ReadException e) {
      return Optional.empty();
    }
  }

  /** The step may still answer, so the search counts only if it succeeds. */
  private void hedge() {
    budget.markLate();
    search()
        .thenApply(found -> Optional.of(found).filter(it -> !it.page().mayBeIncomplete(Mode.ALL)))
        .thenAccept(complete -> complete.ifPresent(outcome::complete));
  }

  private synchronized CompletionStage<Located> search() {
    if (search == null) {
      search = completedFuture(open).thenCompose(get -> locator.valuesInCluster(get, budget));
    }
    return search;
  }
}
