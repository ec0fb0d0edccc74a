package dev.ringo.replica;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.format.Frame;
import dev.ringo.storage.log.LiveMap;
import dev.ringo.storage.log.TableEntry;
import dev.ringo.storage.log.TableLog;
import dev.ringo.replica.CopyReader.ReadStatus;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * The scans of a node's copies of tables that are under way. All pages of a scan show the state of
 * the first page. So scans keep overwritten entries in memory, up to a limit. Beyond it, the scan
 * that keeps the most ends, and its client has to begin again.
 */
final class TableScans {

  private static final int MOST = 128;
  private static final Duration KEEP = Duration.ofSeconds(30);
  private static final Duration LOOK_AFTER = Duration.ofSeconds(1);

  /** Largest size of overwritten entries that all scans may keep, in bytes. */
  private static final long MOST_KEPT =
      Math.min(64 * 1024 * 1024, Runtime.getRuntime().maxMemory() / 16);

  sealed interface Message {}

  record Ask(TableScanRequest ask) implements Message {}

  private enum Tick implements Message {
    INSTANCE
  }

  private static final class Scan {
    private final ReplicaId replica;
    private final ChunkId chunk;
    private final int size;

    /** The state that the scan shows; empty when all of it is read. */
    private LiveMap map;

    private Iterator<TableEntry> entries;

    /** The entry that did not fit into the last page; null if there is none. */
    private TableEntry next;

    /** The last page, to be sent again if it was lost, and the number of its first entry. */
    private TablePage page;

    private int pageFrom;
    private int read;
    private long usedNanos;

    Scan(PublishedCopy copy, ChunkId chunk, LiveMap map) {
      replica = copy.replica();
      this.chunk = chunk;
      size = Math.toIntExact(map.values());
      this.map = map;
      entries = map.live();
      advance();
    }

    private void advance() {
      next = entries.hasNext() ? entries.next() : null;
    }

    private void end() {
      map = LiveMap.EMPTY;
      entries = map.live();
    }
  }

  private final Function<ChunkId, PublishedCopy> published;
  private final long mostKept;
  private final Map<Long, Scan> scans = new LinkedHashMap<>();

  /**
   * Creates the scans of a node, none at first.
   *
   * @param published returns the state of a chunk's copy, or null; thread-safe
   * @param mostKept approximate size in bytes of the overwritten entries that scans may keep
   */
  TableScans(Function<ChunkId, PublishedCopy> published, long mostKept) {
    this.published = published;
    this.mostKept = mostKept;
  }

  static Behavior<Message> create(Function<ChunkId, PublishedCopy> published) {
    TableScans scans = new TableScans(published, MOST_KEPT);
    Behavior<Message> behavior =
        Behaviors.withTimers(
            timers -> {
              timers.startTimerWithFixedDelay(Tick.INSTANCE, LOOK_AFTER);
              return Behaviors.receive(Message.class)
                  .onMessage(
                      Ask.class,
                      message -> {
                        TableScanRequest ask = message.ask();
                        ask.replyTo().tell(scans.page(ask, System.nanoTime()));
                        return Behaviors.same();
                      })
                  .onMessageEquals(
                      Tick.INSTANCE,
                      () -> {
                        scans.forget(System.nanoTime());
                        return Behaviors.same();
                      })
                  .build();
            });
    return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume());
  }

  /** Returns the next page of a scan, or the first page of a new one. */
  TablePage page(TableScanRequest ask, long nowNanos) {
    PublishedCopy copy = published.apply(ask.chunk());
    if (copy == null
        || !copy.info().isTable()
        || !ask.replica().equals(Optional.of(copy.replica()))) {
      return TablePage.failed(ask.request(), ReadStatus.NO_COPY);
    }
    return ask.scan() == 0 ? begin(copy, ask, nowNanos) : goOn(ask, nowNanos);
  }

  private TablePage begin(PublishedCopy copy, TableScanRequest ask, long nowNanos) {
    TableLog table = copy.table();
    if (!table.isComplete() || ask.upTo() > table.last()) {
      return TablePage.failed(ask.request(), ReadStatus.UNAVAILABLE);
    }
    Scan scan = new Scan(copy, ask.chunk(), table.mapAt(ask.upTo()));
    if (ask.maxBytes() == 0) {
      return page(ask.request(), scan, 0, 0, List.of());
    }
    long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    TablePage first = read(scan, id, ask);
    if (first.next() > 0) {
      if (!makeRoom()) {
        return TablePage.failed(ask.request(), ReadStatus.BUSY);
      }
      scan.usedNanos = nowNanos;
      scans.put(id, scan);
    }
    return first;
  }

  /** Makes room for a new scan; returns false if too many are under way. */
  private boolean makeRoom() {
    if (scans.size() >= MOST) {
      scans.values().stream()
          .filter(scan -> scan.next == null)
          .findFirst()
          .ifPresent(scans.values()::remove);
    }
    return scans.size() < MOST;
  }

  private TablePage goOn(TableScanRequest ask, long nowNanos) {
    Scan scan = scans.get(ask.scan());
    if (scan == null) {
      return TablePage.failed(ask.request(), ReadStatus.NO_COPY);
    }
    scan.usedNanos = nowNanos;
    if (ask.from() == scan.read && scan.next != null) {
      return read(scan, ask.scan(), ask);
    }
    return ask.from() == scan.pageFrom
        ? page(ask.request(), scan, ask.scan(), scan.page.next(), scan.page.values())
        : TablePage.failed(ask.request(), ReadStatus.NO_COPY);
  }

  private static TablePage read(Scan scan, long id, TableScanRequest ask) {
    List<TableValue> values = new ArrayList<>();
    scan.pageFrom = scan.read;
    long bytes = 0;
    while (scan.next != null) {
      TableEntry entry = scan.next;
      byte[] frames = ask.keysOnly() ? withoutValue(entry.frame()) : entry.frames();
      bytes += frames.length;
      if (bytes > ask.maxBytes() && !values.isEmpty()) {
        break;
      }
      values.add(new TableValue(entry.version(), frames));
      scan.read++;
      scan.advance();
    }
    if (scan.next == null) {
      scan.end();
    }
    scan.page = page(ask.request(), scan, id, scan.next == null ? 0 : scan.read, values);
    return scan.page;
  }

  private static TablePage page(
      long request, Scan scan, long id, int next, List<TableValue> values) {
    return new TablePage(
        request, ReadStatus.OK, Optional.of(scan.replica), id, scan.size, next, values);
  }

  private static byte[] withoutValue(Frame frame) {
    return Frame.encode(frame.id(), 0, frame.key(), new byte[0]);
  }

  /** Ends scans that no client continues, and scans that keep too much memory. */
  void forget(long nowNanos) {
    scans.values().removeIf(scan -> nowNanos - scan.usedNanos > KEEP.toNanos());
    Collection<Scan> left = scans.values();
    while (left.stream().mapToLong(this::kept).sum() > mostKept) {
      left.stream().max(Comparator.comparingLong(this::kept)).ifPresent(left::remove);
    }
  }

  /** Returns about the size of the entries that were overwritten since the scan began. */
  private long kept(Scan scan) {
    PublishedCopy copy = published.apply(scan.chunk);
    boolean isThere = copy != null && copy.replica().equals(scan.replica);
    long since = isThere ? copy.table().map().written() - scan.map.written() : -1;
    return since < 0 ? scan.map.bytes() : Math.min(since, scan.map.bytes());
  }
}
