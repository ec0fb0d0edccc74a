package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import dev.ringo.client.FailedResult;
import dev.ringo.client.Failure;
import dev.ringo.client.GetOptions;
import dev.ringo.client.ReadException;
import dev.ringo.client.Value;
import dev.ringo.client.ValuesResult;
import dev.ringo.client.ValuesResult.Failed;
import dev.ringo.client.ValuesResult.Found;
import dev.ringo.client.internal.Paged.PageRequest;
import dev.ringo.format.EntryId;
import dev.ringo.ring.DomainName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Finds and lists the values of one key by their entry ids. */
record KeyVersions(AbstractRingoClient client, DomainName domain, byte[] key, GetOptions options) {

  /** Searches only the second in the id, which excludes nearly all chunks. */
  CompletionStage<ValuesResult<Value>> find(EntryId id) {
    Instant second = Instant.ofEpochSecond(id.seconds());
    return client
        .get(domain, key, options.since(second).until(second.plusSeconds(1)))
        .thenCompose(page -> find(id, page));
  }

  private CompletionStage<ValuesResult<Value>> find(EntryId id, ValuesResult<Value> result) {
    if (!(result instanceof Found<Value> page)) {
      return completedFuture(result);
    }
    List<Value> match =
        page.values().stream().filter(value -> value.entry().equals(id)).limit(1).toList();
    if (match.isEmpty() && page.more().isPresent()) {
      return client.next(page.more().get()).thenCompose(next -> find(id, next));
    }
    return completedFuture(
        match.isEmpty() && page.incomplete().isPresent()
            ? new Failed<>(page.incomplete().get())
            : new Found<>(match, Optional.empty()));
  }

  Source<Value, NotUsed> all() {
    return stream(() -> client.get(domain, key, options));
  }

  static Failure missing(EntryId after) {
    return new Failure(
        Failure.Reason.INVALID,
        "the key has no version " + after + " to continue after: list from the start");
  }

  Source<Value, NotUsed> after(EntryId id) {
    return all()
        .dropWhile(value -> !value.entry().equals(id))
        .orElse(Source.lazySource(() -> Source.<Value>failed(new ReadException(missing(id)))))
        .drop(1);
  }

  private Source<Value, NotUsed> stream(Supplier<CompletionStage<ValuesResult<Value>>> first) {
    return Paged.all(() -> first.get().thenApply(this::paged)).mapConcat(values -> values);
  }

  private Paged<List<Value>> paged(ValuesResult<Value> result) {
    Found<Value> page = (Found<Value>) FailedResult.orThrow(result);
    Optional<PageRequest<List<Value>>> next =
        page.more().map(more -> () -> client.next(more).thenApply(this::paged));
    return new Paged<>(page.values(), next.or(() -> page.incomplete().map(DomainReader::failing)));
  }
}
