package dev.ringo.maintenance.compaction;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryId;
import dev.ringo.maintenance.erasure.ReplicaActors;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult;
import dev.ringo.objects.CompactionRule;
import dev.ringo.objects.DeadEntries;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.objects.search.AscendingKeys;
import dev.ringo.objects.search.IndexSearch;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.index.SealedKeyIndex;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.request.scan.ScanRequests;
import dev.ringo.ring.DomainName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Follows a bucket's log, and adds the entries that each new one supersedes to the {@link
 * GarbageLedger}. Its work depends on the writes, not on the size of the bucket. Blocks.
 */
record GarbageTracker(
    ScanRequests scans, KeyHistories histories, LocalReplicaInventory local, GarbageLedger ledger) {
  private static final int PAGE_SIZE = 1_000;
  private static final int MAX_PAGES = 1_000;
  private static final int MAX_KEYS = 10_000;

  /** Further entries of a key are taken for garbage, which only causes a search. */
  private static final int MAX_CANDIDATES = 10_000;

  /** With more replicas outside the key index, a get is cheaper than searching them. */
  private static final int MAX_UNINDEXED = 8;

  /** Where a key's new entries begin. */
  private record FirstChange(EntryId id, long chunk) {}

  /** Accounts for a bounded part of the log, and returns whether more follows. */
  boolean advance() {
    Map<byte[], FirstChange> changes = new TreeMap<>(Arrays::compareUnsigned);
    Map<Long, Long> garbage = new HashMap<>();
    ScanCursor next = ledger.cursor();
    Optional<Scan> scan = Optional.of(Scan.of(next));
    for (int pages = 0;
        scan.isPresent() && pages < MAX_PAGES && changes.size() < MAX_KEYS;
        pages++) {
      ScanResult.Page page = read(scans, histories.bucket(), scan.get(), PAGE_SIZE);
      for (ScanResult.Entry stored : page.entries()) {
        ObjectEntry entry = KeyHistories.entryOf(stored.value());
        if (DeadEntries.maySupersede(entry.attributes())) {
          changes.putIfAbsent(stored.key(), new FirstChange(entry.id(), entry.chunk()));
        }
        // Tombstones stay, but listings pass them quickly only once their chunk is sealed.
        boolean isTombstone = DeadEntries.isTombstone(entry.attributes());
        garbage.merge(entry.chunk(), isTombstone ? CompactionRule.garbageOf(entry) : 0, Long::sum);
      }
      next = page.next();
      scan = page.more();
    }
    histories.forEach(
        withOtherLocalEntries(changes),
        (key, history) -> account(history, changes.get(key).id(), garbage));
    garbage.keySet().removeIf(chunk -> !isLocal(chunk));
    garbage.keySet().forEach(ledger::track);
    garbage.forEach(ledger::add);
    ledger.moveTo(next);
    return scan.isPresent();
  }

  /** Returns the position after all acknowledged entries. */
  ScanCursor end() {
    return endOf(scans, histories.bucket(), ledger.cursor());
  }

  /** Like {@link #end}, given a readable position. */
  static ScanCursor endOf(ScanRequests scans, DomainName bucket, ScanCursor from) {
    ScanResult.Page page = read(scans, bucket, Scan.of(from), 1);
    return page.more().flatMap(Scan::end).orElse(page.next());
  }

  private static ScanResult.Page read(ScanRequests scans, DomainName bucket, Scan scan, int max) {
    return (ScanResult.Page)
        FailedResult.orThrow(
            ReplicaActors.await(scans.unrecordedHeads(bucket, scan, max, KeyHistories.OPTIONS)));
  }

  private boolean isLocal(long chunk) {
    return local.ofDomain(histories.bucket()).containsKey(chunk);
  }

  /** Most keys are written once, which this node's indexes can tell without a get. */
  private List<byte[]> withOtherLocalEntries(Map<byte[], FirstChange> changes) {
    if (changes.isEmpty()) {
      return List.of();
    }
    try (SealedKeyIndex.View view = local.keyIndex().open(histories.bucket())) {
      List<PublishedReplica> unindexed =
          local.ofDomain(histories.bucket()).values().stream()
              .filter(replica -> !view.chunks().get(Math.toIntExact(replica.info().number())))
              .limit(MAX_UNINDEXED)
              .toList();
      IndexSearch.Index index = view.search(chunk -> true, (chunk, entry) -> false);
      AscendingKeys indexed = new AscendingKeys(key -> index.from(key, 0));
      return changes.keySet().stream()
          .filter(
              key ->
                  unindexed.size() == MAX_UNINDEXED
                      || indexed.count(key, 2) + countUpToTwo(key, unindexed)
                          > (isLocal(changes.get(key).chunk()) ? 1 : 0))
          .toList();
    } catch (DamagedEntryException e) {
      return List.copyOf(changes.keySet());
    }
  }

  private static long countUpToTwo(byte[] key, List<PublishedReplica> unindexed) {
    return unindexed.stream()
        .flatMapToInt(it -> it.stored().indexesOf(key, it.log().last()))
        .limit(2)
        .count();
  }

  /** Adds the garbage of a key, by chunk, that was not dead before one of its entries. */
  private static void account(Stream<ObjectEntry> history, EntryId first, Map<Long, Long> garbage) {

    Deque<ObjectEntry> candidates = new ArrayDeque<>();
    Consumer<ObjectEntry> count =
        entry -> garbage.merge(entry.chunk(), CompactionRule.garbageOf(entry), Long::sum);
    history.forEach(
        entry -> {
          candidates.add(entry);
          if (candidates.size() > MAX_CANDIDATES) {
            count.accept(candidates.remove());
          }
        });
    DeadEntries dead = new DeadEntries(candidates);
    List<ObjectEntry> uncounted = new ArrayList<>();
    for (ObjectEntry entry : candidates) {
      if (entry.id().equals(first)) {
        uncounted.removeIf(dead::contains);
      }
      dead.add(entry);
      uncounted.add(entry);
    }
    uncounted.stream().filter(dead::contains).forEach(count);
  }
}
