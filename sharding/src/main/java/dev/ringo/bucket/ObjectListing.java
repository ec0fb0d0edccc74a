package dev.ringo.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.format.TimeSpan;
import dev.ringo.model.KeyOrFolder;
import dev.ringo.model.ReadException;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.search.DomainIndex;
import dev.ringo.objects.search.EntrySummary;
import dev.ringo.objects.search.KeySearch;
import dev.ringo.objects.search.LiveEntry;
import dev.ringo.objects.search.Positions;
import dev.ringo.replica.read.KeyPage;
import dev.ringo.request.object.ObjectLog;
import dev.ringo.request.read.FolderListing;
import dev.ringo.request.read.Gets;
import dev.ringo.ring.DomainName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * One page of a bucket's listing. It finds the live versions in the key indexes, skips the rest of
 * a folder after its first live key, and then reads the heads of exactly the listed versions. Its
 * steps run one after the other.
 */
final class ObjectListing {

  /** Pages of keys grow while they are used, and shrink within large folders. */
  private static final int MIN_KEYS = 16;

  private static final int PAGE_GROWTH = 4;

  /** No UTF-8 text begins with this byte or a higher one. */
  private static final int AFTER_UTF_8 = 0xf5;

  /** A version, or else a common prefix. */
  private record Row(String name, Optional<LiveEntry> version, boolean isLatest) {}

  private final ObjectLog log;
  private final DomainName bucket;
  private final ListQuery query;
  private final boolean hasAllVersions;
  private final byte[] prefix;
  private final byte[] delimiter;
  private final long startNanos = System.nanoTime();

  /** Up to one more than the page has, which shows that it is truncated. */
  private final List<Row> rows = new ArrayList<>();

  /** All keys up to this one are accounted for. */
  private byte[] position;

  /** The last key or folder that is accounted for in full, whether or not it is listed. */
  private Optional<String> passed = Optional.empty();

  /** The live keys of the current page of keys whose folder was listed already. */
  private int skippedInFolders;

  /** Whether time ran out within a page of keys. */
  private boolean isCutShort;

  /** {@code hasAllVersions} tells whether noncurrent versions and delete markers count. */
  ObjectListing(ObjectLog log, Bucket bucket, ListQuery query, boolean hasAllVersions) {
    this.log = log;
    this.bucket = bucket.name();
    this.query = query;
    this.hasAllVersions = hasAllVersions;
    this.prefix = query.prefix().getBytes(UTF_8);
    this.delimiter = query.delimiter().getBytes(UTF_8);
    this.position = FolderListing.greatestKeyOf(itemOf(query.after().key().getBytes(UTF_8)));
  }

  CompletionStage<ObjectPage> page() {
    if (query.max() == 0) {
      return describe(true);
    }
    return addRestOfKey()
        .thenCompose(done -> addKeys(delimiter.length == 0 ? room() : PAGE_GROWTH * MIN_KEYS))
        .thenCompose(this::describe);
  }

  private boolean isListed(EntrySummary current) {
    return hasAllVersions || current.hasContent();
  }

  private int room() {
    return query.max() + 1 - rows.size();
  }

  private KeyOrFolder<byte[]> itemOf(byte[] key) {
    return FolderListing.itemOf(key, prefix, delimiter);
  }

  private static Optional<String> nameOf(KeyOrFolder<byte[]> item) {
    return Optional.of(new String(item.name(), UTF_8))
        .filter(name -> Arrays.equals(name.getBytes(UTF_8), item.name()));
  }

  /** Adds the versions that follow the marker in its own key. */
  private CompletionStage<Void> addRestOfKey() {
    String name = query.after().key();
    byte[] key = name.getBytes(UTF_8);
    if (query.after().version().isEmpty()
        || !name.startsWith(query.prefix())
        || itemOf(key).isFolder()) {
      return completedFuture(null);
    }
    return log.liveAmong(bucket, List.of(key), this::isListed)
        .thenCompose(
            live ->
                live.isEmpty()
                    ? completedFuture(null)
                    : live.get(0)
                        .history()
                        .olderThan(query.after().version().get())
                        .thenCompose(range -> addVersions(name, live.get(0), range)));
  }

  private CompletionStage<Void> addVersions(String name, ObjectLog.LiveKey key, Positions range) {
    long current = key.current().position();
    return key.history()
        .versions(TimeSpan.ALWAYS, range.upTo(current), KeySearch.Order.NEWEST_FIRST, room())
        .thenAccept(
            versions -> {
              versions.forEach(
                  it -> rows.add(new Row(name, Optional.of(it), it.position() == current)));
              passed = Optional.of(name);
            });
  }

  /**
   * Adds pages of keys until the listing is full or late, and returns whether it reached the end.
   */
  private CompletionStage<Boolean> addKeys(int size) {
    if (room() == 0 || isLate()) {
      return completedFuture(false);
    }
    return log.keys(bucket, prefix, position, size)
        .thenCompose(
            keys ->
                log.liveAmong(bucket, keys.keys(), this::isListed)
                    .thenCompose(
                        live ->
                            addAll(live).thenCompose(done -> continueAfter(keys, live.isEmpty()))));
  }

  /** After half of the timeout, a page ends as soon as the next one can begin at a later key. */
  private boolean isLate() {
    return passed.isPresent()
        && System.nanoTime() - startNanos > log.options().timeout().toNanos() / 2;
  }

  private CompletionStage<Boolean> continueAfter(KeyPage keys, boolean areAllDeleted) {
    if (room() == 0 || isCutShort) {
      return completedFuture(false);
    } else if (!keys.hasMore() || Byte.toUnsignedInt(keys.last()[0]) >= AFTER_UTF_8) {
      return completedFuture(true);
    }
    KeyOrFolder<byte[]> last = itemOf(keys.last());
    int before =
        (int)
            keys.keys().stream()
                .takeWhile(key -> Arrays.compareUnsigned(key, last.name()) < 0)
                .count();
    boolean endsInListedFolder = Arrays.compareUnsigned(position, keys.last()) > 0;
    if (!endsInListedFolder) {
      position = keys.last();
      // The rest of an unlisted folder may still have a live key.
      int complete = last.isFolder() ? before : keys.keys().size();
      if (complete > 0) {
        passed = nameOf(itemOf(keys.keys().get(complete - 1))).or(() -> passed);
      }
    }
    if (passed.isEmpty() && System.nanoTime() - startNanos > log.options().timeout().toNanos()) {
      throw new ReadException(ObjectLog.TOO_MANY_DELETED_KEYS);
    }
    int used = areAllDeleted ? Gets.MAX_KEYS : keys.keys().size() - skippedInFolders;
    return addKeys(Math.min(Gets.MAX_KEYS, Math.max(MIN_KEYS, PAGE_GROWTH * used)));
  }

  private CompletionStage<Void> addAll(List<ObjectLog.LiveKey> keys) {
    skippedInFolders = 0;
    CompletionStage<Void> added = completedFuture(null);
    for (ObjectLog.LiveKey key : keys) {
      added = added.thenCompose(done -> add(key));
    }
    return added;
  }

  private CompletionStage<Void> add(ObjectLog.LiveKey key) {
    isCutShort |= isLate();
    if (Arrays.compareUnsigned(key.current().key(), position) <= 0) {
      skippedInFolders++;
    } else if (room() > 0 && !isCutShort) {
      KeyOrFolder<byte[]> item = itemOf(key.current().key());
      Optional<String> name = nameOf(item);
      position = FolderListing.greatestKeyOf(item);
      if (name.isPresent() && hasAllVersions && !item.isFolder()) {
        return addVersions(name.get(), key, Positions.ALL);
      } else if (name.isPresent()) {
        rows.add(
            new Row(name.get(), Optional.of(key.current()).filter(any -> !item.isFolder()), true));
        passed = name;
      }
    }
    return completedFuture(null);
  }

  private CompletionStage<ObjectPage> describe(boolean isAtEnd) {
    List<Row> listed = rows.subList(0, Math.min(query.max(), rows.size()));
    return log.index(bucket)
        .describe(listed.stream().flatMap(row -> row.version().stream()).toList())
        .thenApply(versions -> pageOf(listed, versions.iterator(), isAtEnd));
  }

  private ObjectPage pageOf(
      List<Row> listed, Iterator<DomainIndex.Described> versions, boolean isAtEnd) {
    List<ObjectPage.Item> items = new ArrayList<>();
    List<String> folders = new ArrayList<>();
    Optional<ListQuery.Marker> last = Optional.empty();
    for (Row row : listed) {
      Optional<ObjectVersion> version = row.version().map(any -> versions.next().version());
      version.ifPresentOrElse(
          it -> items.add(new ObjectPage.Item(row.name(), it, row.isLatest())),
          () -> folders.add(row.name()));
      last =
          Optional.of(
              new ListQuery.Marker(
                  row.name(), version.filter(any -> hasAllVersions).map(ObjectVersion::id)));
    }
    return new ObjectPage(
        items,
        folders,
        room() == 0 ? last : passed.filter(any -> !isAtEnd).map(ListQuery.Marker::after));
  }
}
