package dev.ringo.metadata.log;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Answers fetches with entries, or else with the parts of a snapshot. */
final class FetchServer {
  /** An offer keeps outdated pages on the heap, so it is dropped when nobody asks for it. */
  private static final long IDLE_MILLIS = 2 * LogSettings.SILENCE_MILLIS;

  /** The id tells it from other members' offers for that position, whose parts may differ. */
  private record Offer(long id, MetadataPosition position, CompletableFuture<List<byte[]>> parts) {}

  private final LogHost host;
  private final LogSettings settings;
  private final BiConsumer<String, LogMessage> outbox;

  /** It stays the same while the entries after it are retained. */
  private Optional<Offer> offered = Optional.empty();

  private long askedMillis;

  /** The members that have asked while the offer was being encoded. */
  private final Set<String> waiting = new LinkedHashSet<>();

  FetchServer(LogHost host, LogSettings settings, BiConsumer<String, LogMessage> outbox) {
    this.outbox = outbox;
    this.host = host;
    this.settings = settings;
  }

  /** Sends what a member at a position needs next to reach the end of a log. */
  void reply(String address, CommittedLog log, MetadataPosition position, LogMessage.Fetch fetch) {
    if (log.continuesFrom(position)) {
      outbox.accept(
          address,
          new LogMessage.Entries(position, log.entriesAfter(position, settings.messageBytes())));
      return;
    }
    Offer offer =
        offered
            .filter(it -> log.continuesFrom(it.position()))
            .orElseGet(() -> offer(log.current()));
    offered = Optional.of(offer);
    askedMillis = host.nowMillis();
    if (!offer.parts().isDone()) {
      waiting.add(address);
      return;
    }
    List<byte[]> parts = offer.parts().join();
    int first = offer.id() == fetch.offer() ? fetch.part() : 0;
    int end = first;
    for (int bytes = 0; end < parts.size() && bytes < 3 * settings.messageBytes(); end++) {
      bytes += parts.get(end).length;
    }
    outbox.accept(
        address,
        new LogMessage.SnapshotParts(
            position, offer.id(), first, parts.size(), parts.subList(first, end)));
  }

  private Offer offer(MetadataSnapshot snapshot) {
    // The chunks are encoded already.
    boolean isSmall =
        snapshot.image().bytes() - snapshot.image().chunks().bytes() < 8L * settings.messageBytes();
    return new Offer(
        host.random(),
        snapshot.position(),
        CompletableFuture.supplyAsync(
            () -> snapshot.toParts(settings.messageBytes()),
            isSmall ? Runnable::run : host::runInBackground));
  }

  /** Call it after each background task, and at each heartbeat. */
  void advance() {
    if (offered.filter(it -> !it.parts().isDone()).isEmpty()) {
      waiting.forEach(address -> outbox.accept(address, new LogMessage.SnapshotReady()));
      waiting.clear();
    }
    offered = offered.filter(any -> host.nowMillis() - askedMillis < IDLE_MILLIS);
  }
}
