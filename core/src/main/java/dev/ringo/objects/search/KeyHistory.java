package dev.ringo.objects.search;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.format.EntryId;
import dev.ringo.format.TimeSpan;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.search.EntrySummary.Role;
import dev.ringo.objects.search.KeySearch.Order;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The versions of a key at one point of the log, as {@link dev.ringo.objects.ObjectHistory} defines
 * them. It holds the summaries of the newest entries, and searches the indexes for older ones. It
 * reads entries only for a version that has both a lock change and a removal. Memory does not
 * depend on the number of versions. Stages fail as those of {@link DomainIndex} do. Immutable.
 */
public final class KeyHistory {

  /** Pages grow by this factor while their entries turn out to be dead. */
  private static final int PAGE_GROWTH = 16;

  /** Sizes the pages of related entries. */
  private static final int RELATED_PER_SUBJECT = 256;

  private static final EntryFilter VERSIONS = new EntryFilter.Versions(TimeSpan.ALWAYS, 0);
  private static final EntryFilter NULL_VERSIONS =
      EntryFilter.Roles.of(Role.NULL_VERSION, Role.NULL_MARKER);

  private final DomainIndex index;
  private final byte[] key;

  /** All entries after {@link Matches#next}, newest first. */
  private final Matches recent;

  KeyHistory(DomainIndex index, byte[] key, Matches recent) {
    this.index = index;
    this.key = key;
    this.recent = recent;
  }

  public byte[] key() {
    return key;
  }

  /** Returns the position up to which this history has the key's entries. */
  public long end() {
    return recent.list().isEmpty() ? recent.next() : recent.list().get(0).position();
  }

  /**
   * Whether the recent entries alone show that no version is current, or none that passes a test.
   */
  public boolean rulesOut(Predicate<EntrySummary> current) {
    List<Match> entries = recent.list();
    for (int i = 0; i < entries.size(); i++) {
      EntrySummary entry = entries.get(i).summary();
      if (entry.role() == Role.LOCK) {
        return false;
      } else if (entry.isVersion()
          && !any(entries.subList(0, i), later -> later.summary().ends(entry))) {
        return !current.test(entry);
      }
    }
    return recent.next() == 0;
  }

  /** Returns the newest live version, which may be a delete marker. */
  public CompletionStage<Optional<LiveEntry>> current() {
    List<Match> entries = recent.list();
    if (recent.next() == 0 && entries.size() == 1 && entries.get(0).summary().isVersion()) {
      // Most keys of a listing have one entry, which nothing can have ended.
      return completedFuture(Optional.of(new LiveEntry(key, entries.get(0), entries)));
    }
    return newest(VERSIONS)
        .thenCompose(
            newest ->
                liveAmong(newest.stream().toList())
                    .thenCompose(
                        live ->
                            live.isEmpty() && newest.isPresent()
                                ? currentBefore(newest.get().position())
                                : completedFuture(live)))
        .thenApply(KeyHistory::first);
  }

  private CompletionStage<List<LiveEntry>> currentBefore(long position) {
    return versions(TimeSpan.ALWAYS, Positions.ALL.upTo(position - 1), Order.NEWEST_FIRST, 1);
  }

  /** Returns live versions that were put in a time span: {@code max} of them, or else all. */
  public CompletionStage<List<LiveEntry>> versions(
      TimeSpan times, Positions range, Order order, int max) {
    return firstLiveNullVersion()
        .thenCompose(
            from -> live(search(new EntryFilter.Versions(times, from), range, order, max)));
  }

  /** Returns a position before which all null versions are dead. Only a lock can keep one alive. */
  private CompletionStage<Long> firstLiveNullVersion() {
    Optional<Match> last =
        recent.list().stream().filter(it -> it.summary().endsNullVersion()).findFirst();
    return last.isEmpty() || recent.next() == 0
        ? completedFuture(0L)
        : newest(EntryFilter.Roles.of(Role.LOCK))
            .thenApply(lock -> lock.isPresent() ? 0 : last.get().position());
  }

  /**
   * Returns the uploads that are open according to this {@link dev.ringo.objects.Upload#indexKey}.
   */
  public CompletionStage<List<LiveEntry>> uploads() {
    return live(
        search(
            EntryFilter.Roles.of(Role.UPLOAD),
            Positions.ALL,
            Order.NEWEST_FIRST,
            Integer.MAX_VALUE));
  }

  /** Returns the live versions among those with at most some thousand origins, newest first. */
  public CompletionStage<List<LiveEntry>> withOrigins(Collection<EntryId> origins) {
    long[] subjects = origins.stream().mapToLong(EntryId::value).distinct().sorted().toArray();
    Predicate<Match> isWanted =
        it ->
            it.summary().isVersion() && Arrays.binarySearch(subjects, it.summary().subject()) >= 0;
    Set<Long> seen = new HashSet<>();
    Predicate<Match> isLast =
        it ->
            isWanted.test(it) && seen.add(it.summary().subject()) && seen.size() == subjects.length;
    return related(subjects, 1, isLast)
        .thenCompose(related -> liveAmong(related.stream().filter(isWanted).toList(), related));
  }

  /** Returns the live versions among the few entries that a filter selects, newest first. */
  public CompletionStage<List<LiveEntry>> matching(EntryFilter filter) {
    return all(search(filter, Positions.ALL, Order.NEWEST_FIRST, RELATED_PER_SUBJECT), any -> false)
        .thenCompose(
            found -> liveAmong(found.stream().filter(it -> it.summary().isVersion()).toList()));
  }

  /** Returns the version that the entry with an id has created, if it is live. */
  public CompletionStage<List<LiveEntry>> withEntry(EntryId id) {
    return newest(new EntryFilter.Ids(new long[] {id.value()}))
        .thenCompose(
            found -> liveAmong(found.filter(it -> it.summary().isVersion()).stream().toList()));
  }

  private CompletionStage<List<LiveEntry>> withId(VersionId id) {
    return id.isNull()
        ? newest(NULL_VERSIONS).thenCompose(found -> liveAmong(found.stream().toList()))
        : withOrigins(List.of(id.entry()));
  }

  /** Reads a live version, by default the current one. It may be a delete marker. */
  public CompletionStage<Optional<DomainIndex.Described>> read(Optional<VersionId> id) {
    boolean isNull = id.filter(VersionId::isNull).isPresent();
    CompletionStage<Optional<LiveEntry>> live =
        id.isEmpty() ? current() : withId(id.get()).thenApply(KeyHistory::first);
    return live.thenCompose(found -> index.describe(found.stream().toList()))
        .thenApply(found -> first(found).filter(it -> !isNull || it.version().id().isNull()));
  }

  /**
   * Returns where a listing continues after a version. Clients often remove the versions of a page
   * before they ask for the next, so it need not be live. If its entry was reclaimed, the time in
   * its id decides, and versions of the same second are repeated rather than skipped.
   */
  public CompletionStage<Positions> olderThan(VersionId marker) {
    long[] origin = {marker.entry().value()};
    CompletionStage<Optional<Match>> creation =
        marker.isNull()
            ? newest(NULL_VERSIONS)
            : first(
                search(
                    new EntryFilter.Related(origin),
                    Positions.ALL,
                    Order.NEWEST_FIRST,
                    PAGE_GROWTH),
                it -> it.summary().isVersion() && it.summary().subject() == origin[0]);
    return creation
        .thenCompose(
            found ->
                found.isPresent() || marker.isNull()
                    ? completedFuture(found.map(it -> it.position() - 1).orElse(Long.MAX_VALUE))
                    : newest(new EntryFilter.CreatedBy(marker.entry().seconds()))
                        .thenApply(older -> older.map(Match::position).orElse(0L)))
        .thenApply(Positions.ALL::upTo);
  }

  /**
   * Returns the versions with content that have ended and are still in the log, from a position on:
   * the first {@code max} of them, or else all.
   */
  public CompletionStage<List<ObjectVersion>> ended(long from, int max) {
    return page(search(VERSIONS, Positions.ALL.from(from), Order.OLDEST_FIRST, DomainIndex.MAX_IDS))
        .thenCompose(
            page ->
                endedAmong(
                        page.list().stream().filter(it -> it.summary().hasContent()).toList(), max)
                    .thenCompose(
                        found ->
                            found.size() == max || page.next() == 0
                                ? completedFuture(found)
                                : ended(page.next(), max - found.size())
                                    .thenApply(
                                        rest ->
                                            Stream.concat(found.stream(), rest.stream())
                                                .toList())));
  }

  /** Judges by origins, so an entry that a restore has repeated counts as live if its twin is. */
  private CompletionStage<List<ObjectVersion>> endedAmong(List<Match> creations, int max) {
    if (creations.isEmpty()) {
      return completedFuture(List.of());
    }
    List<LiveEntry> all =
        creations.stream().map(it -> new LiveEntry(key, it, List.of(it))).toList();
    return withOrigins(all.stream().map(LiveEntry::origin).toList())
        .thenApply(live -> live.stream().map(LiveEntry::origin).collect(Collectors.toSet()))
        .thenCompose(
            live ->
                index.describe(
                    all.stream().filter(it -> !live.contains(it.origin())).limit(max).toList()))
        .thenApply(ended -> ended.stream().map(DomainIndex.Described::version).toList());
  }

  /** Returns the position of the entry with an id, live or not. */
  public CompletionStage<Long> positionOf(EntryId id) {
    return newest(new EntryFilter.Ids(new long[] {id.value()}))
        .thenApply(found -> found.orElseThrow(DomainIndex.EntryGoneException::new).position());
  }

  private CompletionStage<Optional<Match>> newest(EntryFilter filter) {
    return first(search(filter, Positions.ALL, Order.NEWEST_FIRST, 1), any -> true);
  }

  private CompletionStage<Optional<Match>> first(KeySearch search, Predicate<Match> isWanted) {
    return page(search)
        .thenCompose(
            page -> {
              Optional<Match> found = page.list().stream().filter(isWanted).findFirst();
              return found.isPresent() || page.next() == 0
                  ? completedFuture(found)
                  : first(search.resumeAt(page.next(), search.max()), isWanted);
            });
  }

  private static <T> Optional<T> first(List<T> list) {
    return list.isEmpty() ? Optional.empty() : Optional.of(list.get(0));
  }

  private CompletionStage<List<LiveEntry>> live(KeySearch search) {
    return live(
        search.resumeAt(search.start(), Math.min(search.max(), DomainIndex.MAX_IDS)),
        search.max(),
        new ArrayList<>());
  }

  private CompletionStage<List<LiveEntry>> live(KeySearch search, int max, List<LiveEntry> found) {
    return page(search)
        .thenCompose(
            page ->
                liveAmong(page.list())
                    .thenCompose(
                        live -> {
                          found.addAll(live.subList(0, Math.min(live.size(), max - found.size())));
                          int size =
                              live.size() == page.list().size()
                                  ? search.max()
                                  : Math.min(PAGE_GROWTH * search.max(), DomainIndex.MAX_IDS);
                          if (found.size() == max || page.next() == 0) {
                            return completedFuture(found);
                          }
                          boolean isMassRemoval =
                              found.isEmpty()
                                  && size == DomainIndex.MAX_IDS
                                  && search.max() < size
                                  && search.filter() instanceof EntryFilter.Versions;
                          KeySearch rest = search.resumeAt(page.next(), size);
                          return (isMassRemoval ? skipEnded(rest) : completedFuture(rest))
                              .thenCompose(next -> live(next, max, found));
                        }));
  }

  /**
   * Moves a search to its first version that may be live, in one pass. Page by page, it would pass
   * all removals again for each page of removed versions.
   */
  private CompletionStage<KeySearch> skipEnded(KeySearch rest) {
    EndedVersions ended = new EndedVersions();
    boolean isBackward = rest.order() == Order.NEWEST_FIRST;
    AtomicLong start = new AtomicLong(isBackward ? 0 : rest.range().last() + 1);
    KeySearch pass =
        search(
            EntryFilter.ANY,
            Positions.ALL.from(rest.range().first()),
            Order.NEWEST_FIRST,
            Integer.MAX_VALUE);
    return first(
            pass,
            match -> {
              boolean isCandidate =
                  ended.mayBeLive(match.summary()) && rest.range().contains(match.position());
              if (isCandidate) {
                start.set(match.position());
              }
              return isCandidate && isBackward;
            })
        .thenApply(done -> rest.resumeAt(start.get(), rest.max()));
  }

  private CompletionStage<List<LiveEntry>> liveAmong(List<Match> creations) {
    if (creations.isEmpty()) {
      return completedFuture(List.of());
    }

    long from =
        Math.min(creations.get(0).position(), creations.get(creations.size() - 1).position());
    return related(subjectsOf(creations), from, any -> false)
        .thenCompose(related -> liveAmong(creations, related));
  }

  private CompletionStage<List<LiveEntry>> liveAmong(List<Match> creations, List<Match> related) {
    Map<Long, List<Match>> bySubject = new HashMap<>();
    Map<Role, Match> nullEnds = new EnumMap<>(Role.class);
    for (Match match : related) {
      bySubject.computeIfAbsent(match.summary().subject(), any -> new ArrayList<>()).add(match);
      if (match.summary().endsNullVersion()) {
        nullEnds.putIfAbsent(match.summary().role(), match);
      }
    }
    List<LiveEntry> live = new ArrayList<>();
    List<LiveEntry> contested = new ArrayList<>();
    for (Match creation : creations) {
      List<Match> own = bySubject.getOrDefault(creation.summary().subject(), List.of());
      Predicate<Match> ends =
          it -> it.position() > creation.position() && it.summary().ends(creation.summary());
      if (any(own, it -> it.position() > creation.position() && it.summary().isCreation())) {
        // A repeated entry counts where it is last.
        continue;
      }
      if (!any(own, ends) && !any(nullEnds.values(), ends)) {
        if (!any(own, it -> it.position() == creation.position())) {
          throw new DomainIndex.EntryGoneException();
        }
        live.add(new LiveEntry(key, creation, own));
      } else if (any(own, it -> it.summary().role() == Role.LOCK)) {
        LiveEntry entry =
            new LiveEntry(
                key,
                creation,
                Stream.concat(own.stream(), nullEnds.values().stream().filter(ends)).toList());
        live.add(entry);
        contested.add(entry);
      }
    }
    return contested.isEmpty() ? completedFuture(live) : withoutRemoved(live, contested);
  }

  /** Only the entries themselves tell whether a removal has seen all changes of a lock. */
  private CompletionStage<List<LiveEntry>> withoutRemoved(
      List<LiveEntry> all, List<LiveEntry> contested) {
    return index
        .fold(contested)
        .thenApply(
            versions -> {
              Set<Long> removed =
                  IntStream.range(0, contested.size())
                      .filter(i -> versions.get(i).isEmpty())
                      .mapToObj(i -> contested.get(i).position())
                      .collect(Collectors.toSet());
              return all.stream().filter(it -> !removed.contains(it.position())).toList();
            });
  }

  private static boolean any(Collection<Match> matches, Predicate<Match> test) {
    for (Match match : matches) {
      if (test.test(match)) {
        return true;
      }
    }
    return false;
  }

  private static long[] subjectsOf(List<Match> matches) {
    long[] subjects = new long[matches.size()];
    Arrays.setAll(subjects, i -> matches.get(i).summary().subject());
    Arrays.sort(subjects);
    return subjects;
  }

  private CompletionStage<List<Match>> related(
      long[] subjects, long from, Predicate<Match> isLast) {
    return all(
        search(
            new EntryFilter.Related(subjects),
            Positions.ALL.from(from),
            Order.NEWEST_FIRST,
            RELATED_PER_SUBJECT * subjects.length),
        isLast);
  }

  private CompletionStage<List<Match>> all(KeySearch search, Predicate<Match> isLast) {
    // Each index and each page has applied the filter only to its own entries.
    EntryFilter.Matcher matcher = search.filter().newMatcher();
    List<Match> found = new ArrayList<>();
    return first(
            search,
            match ->
                matcher.matches(match.position(), match.summary())
                    && found.add(match)
                    && isLast.test(match))
        .thenApply(done -> found);
  }

  /** Returns a search that ignores the entries that were appended after this history was opened. */
  private KeySearch search(EntryFilter filter, Positions range, Order order, int max) {

    return new KeySearch(key, filter, range.upTo(end()), order, max, KeySearch.Detail.SUMMARY);
  }

  /** Returns the first matches, from the recent entries if the search starts among them. */
  private CompletionStage<Matches> page(KeySearch search) {
    if (search.range().first() > search.range().last()) {
      return completedFuture(Matches.NONE);
    } else if (search.start() <= recent.next()) {
      return index.page(search);
    }
    EntryFilter.Matcher matcher = search.filter().newMatcher();
    List<Match> found = new ArrayList<>();
    for (Match match : recent.list()) {
      if (search.range().contains(match.position())
          && matcher.matches(match.position(), match.summary())) {
        found.add(search.order() == Order.NEWEST_FIRST ? found.size() : 0, match);
      }
    }
    long next = search.range().contains(recent.next()) ? recent.next() : 0;
    return completedFuture(new Matches(found, next).limit(search.max()));
  }
}
