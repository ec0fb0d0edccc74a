package dev.ringo.http.management;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.ringo.client.RingoClient;
import dev.ringo.model.Codec;
import dev.ringo.model.FetchResult;
import dev.ringo.model.GetOptions;
import dev.ringo.ring.BuiltInTables;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The start time of the last backup without errors, which {@code ringo backup} records in a table.
 * While that table is slow or unavailable, the previous answer is used. Thread-safe.
 */
final class LastBackup {

  private static final Duration MAX_DELAY = Duration.ofMillis(500);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Recorded(@JsonProperty("time") String time) {}

  private final RingoClient client;
  private volatile Optional<Instant> known = Optional.empty();
  private CompletableFuture<Void> read = CompletableFuture.completedFuture(null);

  LastBackup(RingoClient client) {
    this.client = client;
  }

  /** Returns the time within half a second; empty if no backup is known. Never fails. */
  synchronized CompletionStage<Optional<Instant>> time() {
    if (read.isDone()) {
      read =
          refresh().toCompletableFuture().orTimeout(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
    return read.handle((done, failure) -> known)
        .completeOnTimeout(known, MAX_DELAY.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Returns the age of a backup in seconds, which is negative if a clock was wrong. */
  static long ageOf(Instant time) {
    return Duration.between(time, Instant.now()).toSeconds();
  }

  /** Consults the catalog first, because a read of a missing table would start its owner. */
  private CompletionStage<Void> refresh() {
    return client
        .domains(BuiltInTables.BACKUPS.previousInOrder(), 1, READ_TIMEOUT)
        .thenCompose(
            next ->
                next.stream().anyMatch(it -> it.domain().baseName().equals(BuiltInTables.BACKUPS))
                    ? fetch()
                    : CompletableFuture.completedFuture(null));
  }

  private CompletionStage<Void> fetch() {
    return client
        .table(BuiltInTables.BACKUPS, Codec.utf8(), Codec.json(Recorded[].class))
        .withGets(GetOptions.within(READ_TIMEOUT))
        .fetch(BuiltInTables.LAST_GOOD_BACKUP)
        .thenAccept(
            result -> {
              if (result instanceof FetchResult.Present<Recorded[]> found) {
                known = Optional.of(Instant.parse(found.value()[0].time()));
              }
            });
  }
}
