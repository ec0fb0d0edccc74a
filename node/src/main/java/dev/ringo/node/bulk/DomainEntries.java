package dev.ringo.node.bulk;

import dev.ringo.entry.EntryId;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.request.GatewayClient;
import dev.ringo.node.request.Request;
import dev.ringo.node.request.Retries;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/** The entries of a domain, read through a gateway. Resumes a broken stream. */
public final class DomainEntries implements EntrySource {

  /** Longest silence of a stream, above the 4 s between a gateway's signs of life. */
  private static final Duration SILENCE = Duration.ofSeconds(20);

  private final GatewayClient gateway;
  private final String path;
  private final String query;
  private final boolean follow;
  private final Retries retries;

  /** The entries that the stream has sent since the cursor: at most one page of the gateway. */
  private final Queue<EntryId> sinceCursor = new ArrayDeque<>();

  /** Returned entries that a resumed stream repeats, unless they are erased or expired by now. */
  private final Queue<EntryId> toSkip = new ArrayDeque<>();

  private String cursor;
  private Optional<EntryStream> stream = Optional.empty();

  /**
   * Prepares to read a domain. The first {@link #next} connects.
   *
   * @param follow whether to wait for further entries at the end
   * @param query further parameters, each with an ampersand before it
   */
  public DomainEntries(
      GatewayClient gateway, String path, DomainPosition from, boolean follow, String query) {
    this(gateway, path, from, follow, query, new Retries());
  }

  /** Prepares to read a domain with retries of its own, in place of those for a minute. */
  public DomainEntries(
      GatewayClient gateway,
      String path,
      DomainPosition from,
      boolean follow,
      String query,
      Retries retries) {
    if (from.after() > 0) {
      throw CommandFailure.failed(
          ("an earlier version stopped %d entries after %s, which is no exact place once entries"
                  + " are erased or expire: export to another TARGET")
              .formatted(from.after(), from.cursor()));
    }
    this.retries = retries;
    this.gateway = gateway;
    this.path = path;
    this.query = query;
    this.cursor = from.cursor();
    this.follow = follow;
  }

  @Override
  public Optional<Entry> next() throws IOException {
    while (true) {
      try {
        if (stream.isEmpty()) {
          stream = Optional.of(open());
        }
        Optional<Entry> found = stream.get().next();
        takeCursorOf(stream.get());
        found.map(Entry::id).ifPresent(sinceCursor::add);
        if (found.isEmpty() || !toSkip.remove(found.get().id())) {
          toSkip.clear();
          retries.worked();
          return found;
        }
      } catch (CommandFailure e) {
        if (stream.isPresent() && stream.get().hasPosition()) {
          takeCursorOf(stream.get());
          retries.worked();
        }
        toSkip.addAll(sinceCursor);
        sinceCursor.clear();
        close();
        retries.pauseAfter(e);
      }
    }
  }

  private EntryStream open() throws IOException {
    Request request =
        gateway
            .get(path + "?from=" + cursor + (follow ? "&follow" : "") + query)
            .with("Accept", "application/octet-stream");
    if (follow) {
      request.within(SILENCE);
    }
    return new EntryStream(new BufferedInputStream(request.body(), 1 << 16));
  }

  private void takeCursorOf(EntryStream read) {
    String sent = read.cursor().orElse(cursor);
    if (!sent.equals(cursor)) {
      cursor = sent;
      sinceCursor.clear();
    }
  }

  boolean follows() {
    return follow;
  }

  @Override
  public DomainPosition place() {
    return new DomainPosition(cursor, (long) sinceCursor.size() + toSkip.size());
  }

  @Override
  public void close() throws IOException {
    if (stream.isPresent()) {
      stream.get().close();
    }
    stream = Optional.empty();
  }
}
