package dev.ringo.node.bulk;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.request.GatewayClient;
import dev.ringo.node.request.Request;
import dev.ringo.node.request.Retries;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** The entries of a domain, read through a gateway. Resumes a broken stream. */
public final class DomainEntries implements EntrySource {

  /** Longest silence of a stream, above the 4 s between a gateway's signs of life. */
  private static final Duration SILENCE = Duration.ofSeconds(20);

  private final GatewayClient gateway;
  private final String path;
  private final String query;
  private final boolean follow;
  private final Retries retries;
  private DomainPosition place;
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
    this.retries = retries;
    this.gateway = gateway;
    this.path = path;
    this.query = query;
    this.place = from;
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
        retries.worked();
        return found;
      } catch (CommandFailure e) {
        if (stream.isPresent() && remember(stream.get())) {
          retries.worked();
        }
        close();
        retries.pauseAfter(e);
      }
    }
  }

  private EntryStream open() throws IOException {
    Request request =
        gateway
            .get(path + "?from=" + place.cursor() + (follow ? "&follow" : "") + query)
            .with("Accept", "application/octet-stream");
    if (follow) {
      request.within(SILENCE);
    }
    EntryStream opened =
        new EntryStream(
            new BufferedInputStream(request.body(), 1 << 16), DomainPosition.at(place.cursor()));
    try {
      for (long left = place.after(); left > 0; left--) {
        if (opened.next().isEmpty()) {
          throw CommandFailure.temporary("the domain has fewer entries than before");
        }
      }
      return opened;
    } catch (CommandFailure e) {
      // While it skips known entries, a stream is behind the position to resume at.
      opened.close();
      throw e;
    }
  }

  /** Saves the position to resume at. Returns whether the broken stream had made progress. */
  private boolean remember(EntryStream broken) {
    DomainPosition reached = broken.place();
    boolean isNewer = !reached.cursor().equals(place.cursor()) || reached.after() > place.after();
    place = isNewer ? reached : place;
    return isNewer || broken.hasPosition();
  }

  boolean follows() {
    return follow;
  }

  @Override
  public DomainPosition place() {
    return stream.map(EntryStream::place).orElse(place);
  }

  @Override
  public void close() throws IOException {
    if (stream.isPresent()) {
      stream.get().close();
    }
    stream = Optional.empty();
  }
}
