package dev.ringo.replication;

import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.Granted;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;

/**
 * The feeds of an {@link Ownership}, one for each copy. The ownership calls the feeds at once.
 * Their reports wait for {@link #deliverReports}, as an effect must not call back into its cause.
 *
 * <p>Pure; one thread at a time. The sharded owner and the simulation extend this class.
 */
public abstract class CopyFeeds implements Ownership.Effects {
  /** A feed and its way to the copy. A subclass sends the feed's requests. */
  public abstract static class Link implements CopyFeed.Effects {
    private final CopyFeeds feeds;
    private final ReplicaId copy;
    private final CopyFeed feed;
    private boolean isClosed;

    @SuppressWarnings("this-escape") // The feed has no effect before it starts.
    protected Link(CopyFeeds feeds, Claim claim, CopyFeed.Limits limits) {
      this.feeds = feeds;
      this.copy = claim.copy();
      this.feed = new CopyFeed(claim, limits, this);
    }

    protected final ReplicaId copy() {
      return copy;
    }

    protected final CopyFeed feed() {
      return feed;
    }

    /** Returns a step that does nothing once the link is closed, for answers that may be late. */
    protected final Runnable whileOpen(Runnable step) {
      return () -> {
        if (!isClosed) {
          step.run();
        }
      };
    }

    protected void close() {
      isClosed = true;
    }

    /** Requests the entries from an index on from another copy. May use the ownership. */
    protected abstract void fetchElsewhere(long from);

    private void report(Runnable report) {
      feeds.reports.add(whileOpen(report));
    }

    @Override
    public final void fetch(long from) {
      report(() -> fetchElsewhere(from));
    }

    @Override
    public final void granted(Granted granted) {
      report(() -> feeds.ownership().granted(copy, granted));
    }

    @Override
    public final void gone() {
      report(() -> feeds.ownership().gone(copy));
    }

    @Override
    public final void refused(Epoch promised) {
      report(() -> feeds.ownership().refused(promised));
    }

    @Override
    public void matched(long index, boolean full) {
      report(() -> feeds.ownership().matched(copy, index, full));
    }

    @Override
    public final void confirmed(long round) {
      report(() -> feeds.ownership().confirmed(copy, round));
    }
  }

  /** Sorted, so that a simulation can be repeated. */
  private final Map<ReplicaId, Link> links = new TreeMap<>();

  private final Queue<Runnable> reports = new ArrayDeque<>();

  protected abstract Ownership ownership();

  /** Creates the link to the copy of a claim. */
  protected abstract Link connect(Claim claim);

  /** Passes the feeds' reports to the ownership. Must be called after each input. */
  protected final void deliverReports() {
    while (!reports.isEmpty() && ownership().phase() != Ownership.Phase.LOST) {
      reports.remove().run();
    }
  }

  /** Returns the feed of a copy; empty if the copy is not fed. */
  protected final Optional<CopyFeed> feedOf(ReplicaId copy) {
    return Optional.ofNullable(links.get(copy)).map(Link::feed);
  }

  /** Whether {@link #tickFeeds} must be called. */
  protected final boolean isAnyFeedWaiting() {
    for (Link link : links.values()) {
      if (link.feed.isWaiting()) {
        return true;
      }
    }
    return false;
  }

  /** Resends requests without an answer. Must be called at a fixed period. */
  protected final void tickFeeds() {
    links.values().forEach(link -> link.feed.tick());
  }

  protected final void closeFeeds() {
    links.values().forEach(Link::close);
    links.clear();
    reports.clear();
  }

  @Override
  public final void open(ReplicaId copy, Claim claim) {
    Link link = connect(claim);
    links.put(copy, link);
    link.feed.start();
  }

  @Override
  public final void close(ReplicaId copy) {
    Optional.ofNullable(links.remove(copy)).ifPresent(Link::close);
  }

  @Override
  public final void begin(ReplicaId copy, EpochRuns log) {
    links.get(copy).feed.begin(log);
  }

  @Override
  public void offer(Batch batch) {
    links.values().forEach(link -> link.feed.offer(batch));
  }

  @Override
  public final void confirm(long round) {
    links.values().forEach(link -> link.feed.confirm(round));
  }

  @Override
  public void committed(long committed, long byAll) {
    long heldByFed = ownership().heldByFed();
    for (Link link : links.values()) {
      link.feed.heldByAll(heldByFed);
      link.feed.committed(committed);
    }
  }
}
