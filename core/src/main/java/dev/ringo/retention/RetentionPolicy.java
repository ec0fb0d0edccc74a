package dev.ringo.retention;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.ringo.replication.LogPosition;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * A domain's retention policy: how long values are retained, which may not be removed, and which
 * chunks have expired. A CRDT: nodes that apply the same changes in any order converge.
 *
 * @param registers the value of each rule, keyed by the names in {@link PolicyChange}
 */
public record RetentionPolicy(@JsonProperty("registers") SortedMap<String, Register> registers) {

  /** A versioned value. The highest version wins, and the highest value breaks ties. */
  public record Register(@JsonProperty("version") long version, @JsonProperty("value") long value) {

    private static final Register UNSET = new Register(0, 0);

    private Register merge(Register other) {
      boolean isNewer =
          version > other.version || (version == other.version && value >= other.value);
      return isNewer ? this : other;
    }
  }

  /** The default policy: nothing expires, and anything may be removed. */
  public static final RetentionPolicy NONE = new RetentionPolicy(new TreeMap<>());

  private static final String STAGED = "if ";

  /**
   * A chunk rolls over when it is full, or reaches the retention time or size divided by this
   * number.
   */
  public static final int CHUNKS_PER_RETENTION = 10;

  /** Smaller chunks would roll over often enough to delay puts. */
  private static final long MIN_CHUNK_BYTES = 16 * 1024 * 1024;

  /** The limit for one domain: the policies of all domains share 64 messages of 1,280 KiB. */
  private static final int MAX_HOLD_BYTES = 64 * 1024;

  /**
   * Separates rule and chunk number in the name of a marker, which records the rule's strength from
   * that chunk on.
   */
  private static final String FROM = " from ";

  /** Prefix of the first chunk that had not expired when object lock was enabled. */
  private static final String OBJECT_LOCK_FROM = PolicyChange.OBJECT_LOCK.rule() + FROM;

  private static final long FOREVER = Long.MAX_VALUE;

  public RetentionPolicy {
    registers = Collections.unmodifiableSortedMap(new TreeMap<>(registers));
  }

  Register register(String rule) {
    return registers.getOrDefault(rule, Register.UNSET);
  }

  /** Whether the S3 API has created or changed the domain. */
  public boolean marksBucket() {
    return registers.containsKey(PolicyChange.MARK_BUCKET.rule());
  }

  /** Returns the value of a rule; 0 if it was never set. */
  public long value(String rule) {
    Register last = register(rule);
    return last.version() > 0 && PolicyChange.canWeaken(rule)
        ? conflicts().strictest(rule, last)
        : last.value();
  }

  public SortedMap<String, Register> startingWith(String prefix) {
    return registers.subMap(prefix, prefix + Character.MAX_VALUE);
  }

  public PolicyConflicts conflicts() {
    return new PolicyConflicts(this);
  }

  /** Returns a number that increases whenever a rule is set that these changes could weaken. */
  public long versionOf(List<PolicyChange> changes) {
    return changes.stream()
        .filter(change -> !change.onlyGrows())
        .mapToLong(change -> register(change.rule()).version())
        .sum();
  }

  /** Returns this policy in a form that has no effect unless a certain creation succeeds. */
  public RetentionPolicy stagedFor(long creation) {
    SortedMap<String, Register> staged = new TreeMap<>();
    registers.forEach((rule, register) -> staged.put(stagePrefix(creation) + rule, register));
    return new RetentionPolicy(staged);
  }

  /** Returns this policy with the rules that were {@link #stagedFor staged for} a creation. */
  public RetentionPolicy activatedFor(long creation) {
    return activated(stagePrefix(creation));
  }

  /** Whether the domain is a bucket only if a {@link #stagedFor staged} creation succeeds. */
  public boolean stagesBucket() {
    return !marksBucket()
        && startingWith(STAGED).keySet().stream()
            .anyMatch(rule -> rule.endsWith(PolicyChange.MARK_BUCKET.rule()));
  }

  /** Returns this policy with the rules that are stored under a prefix. */
  RetentionPolicy activated(String prefix) {
    SortedMap<String, Register> active = new TreeMap<>();
    startingWith(prefix)
        .forEach((rule, register) -> active.put(rule.substring(prefix.length()), register));
    return active.isEmpty() ? this : merge(new RetentionPolicy(active));
  }

  private static String stagePrefix(long creation) {
    return STAGED + Long.toHexString(creation) + " ";
  }

  /**
   * Whether a log is a prefix of the one that expired by size. Its timestamps then do not matter:
   * they may be in the future, or belong to entries that were erased in the other replica.
   */
  public boolean coversLog(long chunk, LogPosition last) {
    PolicyChange own = PolicyChange.expiredLog(chunk, last);
    long expired = value(own.rule());
    return retentionBytes().isPresent()
        && expired >> Integer.SIZE == own.value() >> Integer.SIZE
        && expired >= own.value();
  }

  /** Returns a policy with the changes of both. */
  public RetentionPolicy merge(RetentionPolicy other) {
    SortedMap<String, Register> all = new TreeMap<>(registers);
    other.registers.forEach((rule, register) -> all.merge(rule, register, Register::merge));
    SortedMap<String, Register> tags =
        all.subMap(PolicyChange.BUCKET_TAGS, PolicyChange.BUCKET_TAGS + Character.MAX_VALUE);
    if (tags.size() > 1) {
      String newest =
          Collections.max(tags.keySet(), Comparator.comparingLong(rule -> tags.get(rule).value()));
      tags.keySet().retainAll(List.of(newest));
    }
    return new RetentionPolicy(all);
  }

  public RetentionPolicy with(List<PolicyChange> changes) {
    SortedMap<String, Register> changed = new TreeMap<>();
    for (PolicyChange change : changes) {
      long version = change.onlyGrows() ? change.value() : register(change.rule()).version() + 1;
      changed.put(change.rule(), new Register(version, change.value()));
    }
    if (changes.contains(PolicyChange.OBJECT_LOCK)) {
      changed.put(OBJECT_LOCK_FROM + first(), new Register(1, 1));
    }
    RetentionPolicy after = merge(new RetentionPolicy(changed));
    for (PolicyChange change : changes) {
      String rule =
          change.rule().equals(PolicyChange.KEEP_SIZE) ? PolicyChange.KEEP : change.rule();
      if (List.of(PolicyChange.KEEP, PolicyChange.LOCK, PolicyChange.COMPLIANCE).contains(rule)) {
        after = after.merge(markers(rule, after.strength(rule)));
      }
    }
    return after;
  }

  /**
   * Returns the markers that weaken a rule for all chunks, or strengthen it from the first
   * unexpired chunk on.
   */
  private RetentionPolicy markers(String rule, long strength) {
    SortedMap<String, Register> markers = new TreeMap<>();
    boolean isStronger = strength > strength(rule, first());
    LongStream.concat(numbers(rule + FROM), LongStream.of(0, isStronger ? first() : 0))
        .forEach(
            chunk -> {
              long value = chunk < first() ? Math.min(strength, strength(rule, chunk)) : strength;
              Register marker = register(rule + FROM + chunk);
              if (value != value(rule + FROM + chunk)) {
                markers.put(rule + FROM + chunk, new Register(marker.version() + 1, value));
              }
            });
    return new RetentionPolicy(markers);
  }

  /** Returns a lock's expiry in epoch seconds, or the guaranteed retention in seconds. */
  private long strength(String rule) {
    if (!rule.equals(PolicyChange.KEEP)) {
      return value(rule);
    }
    return retentionBytes().isPresent()
        ? 0
        : retentionTime().map(Duration::toSeconds).orElse(FOREVER);
  }

  /**
   * Returns the strength that a rule had before a chunk expired, capped at its current strength.
   */
  private long strength(String rule, long chunk) {
    long strength = strength(rule);
    // After concurrent changes, the strictest rule may lack its marker, and applies to all chunks.
    boolean isMarkerMissing =
        strength != FOREVER && markedStrength(rule, Long.MAX_VALUE) < strength;
    return isMarkerMissing ? strength : Math.min(strength, markedStrength(rule, chunk));
  }

  private long markedStrength(String rule, long chunk) {
    return numbers(rule + FROM)
        .filter(from -> from <= chunk)
        .map(from -> value(rule + FROM + from))
        .reduce(0, Math::max);
  }

  /** See {@link PolicyChange#OBJECT_LOCK}. */
  public boolean hasObjectLock() {
    return value(PolicyChange.OBJECT_LOCK.rule()) > 0;
  }

  /** Returns a limit, or 0 for none. Object lock overrides one that was set concurrently. */
  private long limit(String rule) {
    return hasObjectLock() ? 0 : value(rule);
  }

  /** Returns the minimum retention time; empty if unlimited. */
  public Optional<Duration> retentionTime() {
    return Optional.of(Duration.ofSeconds(limit(PolicyChange.KEEP))).filter(time -> !time.isZero());
  }

  /** Returns the maximum retained size of keys and values, in bytes; empty if unlimited. */
  public OptionalLong retentionBytes() {
    long bytes = limit(PolicyChange.KEEP_SIZE);
    return bytes == 0 ? OptionalLong.empty() : OptionalLong.of(bytes);
  }

  /** Returns the size at which a chunk is full. */
  public long chunkBytes(long defaultBytes) {
    return Math.min(
        defaultBytes,
        Math.max(MIN_CHUNK_BYTES, retentionBytes().orElse(Long.MAX_VALUE) / CHUNKS_PER_RETENTION));
  }

  /** Returns the time before which nothing may be removed; 1970 if the domain was never locked. */
  public Instant lockEnd() {
    return Instant.ofEpochSecond(
        Math.max(value(PolicyChange.LOCK), value(PolicyChange.COMPLIANCE)));
  }

  /** Returns the end of the lock that cannot be lifted or shortened; 1970 if there was none. */
  public Instant complianceEnd() {
    return Instant.ofEpochSecond(value(PolicyChange.COMPLIANCE));
  }

  /** Returns the keys under a legal hold, sorted. */
  public List<byte[]> holds() {
    return registers.tailMap(PolicyChange.HOLD).entrySet().stream()
        .takeWhile(rule -> rule.getKey().startsWith(PolicyChange.HOLD))
        .filter(rule -> value(rule.getKey()) > 0)
        .map(rule -> rule.getKey().substring(PolicyChange.HOLD.length()))
        .map(key -> key.getBytes(StandardCharsets.ISO_8859_1))
        .toList();
  }

  /** Whether a key is under a legal hold. */
  public boolean holds(byte[] key) {
    return value(PolicyChange.hold(key, true).rule()) > 0;
  }

  /**
   * Returns whether the domain may be deleted, or the values of a key erased: neither while a lock
   * or a legal hold forbids it.
   *
   * @param now the time that the clocks of a majority of the nodes have reached; empty if that is
   *     not known
   */
  public Decision checkRemoval(Optional<byte[]> key, Optional<Instant> now) {
    if (now.orElse(Instant.EPOCH).isBefore(lockEnd())) {
      return now.isPresent() ? Decision.LOCKED : Decision.UNAVAILABLE;
    }
    boolean isHeld = key.map(this::holds).orElseGet(() -> !holds().isEmpty());
    return isHeld ? Decision.HELD : Decision.DONE;
  }

  /** Explains why {@link #checkRemoval} was refused and how to lift the restriction, if known. */
  public Optional<String> reasonOf(Decision refusal, Optional<byte[]> key) {
    return switch (refusal) {
      case LOCKED ->
          Optional.of(lockEnd())
              .filter(Instant.EPOCH::isBefore)
              .map(
                  complianceEnd().equals(lockEnd())
                      ? "the domain is locked for compliance until %s, and the lock cannot be lifted"
                          ::formatted
                      : "the domain is locked until %s: 'ringo retention DOMAIN --lock off' lifts the lock"
                          ::formatted);
      case HELD -> {
        List<byte[]> held = key.map(List::of).orElseGet(this::holds);
        String others = held.size() > 1 ? ", and " + (held.size() - 1) + " more" : "";
        yield held.stream()
            .findFirst()
            .map(first -> new String(first, StandardCharsets.UTF_8))
            .map(
                first ->
                    ("the key '%s' is under a legal hold%s: 'ringo retention DOMAIN --release %s' releases"
                            + " it")
                        .formatted(first, others, first));
      }
      default -> Optional.empty();
    };
  }

  /** Returns the number of the oldest chunk that has not expired. */
  public long first() {
    return value(PolicyChange.FIRST);
  }

  /** Whether a chunk has expired. A chunk before {@link #first} may still be retained. */
  public boolean isExpired(long chunk) {
    return chunk < first() && !isHeld(chunk);
  }

  /**
   * Whether a position in an expired chunk is known to be after all expired entries, so that a
   * reader there has missed nothing.
   */
  public boolean isAfterExpiredEntries(long chunk, long index) {
    long end = value(PolicyChange.EXPIRED_END);
    return chunk == first() - 1
        && end > PolicyChange.expiredEnd(chunk, 0).value()
        && end <= PolicyChange.expiredEnd(chunk, index).value();
  }

  /**
   * Whether this policy forbids the expiry of a chunk, which one side of a network partition may
   * have decided with a stale policy or different entries. Rules set after the chunk expired are
   * ignored.
   *
   * @param newest timestamp of a replica's newest entry; ignored if it is in the future
   */
  public boolean protects(long chunk, Instant newest, Instant now) {
    // A chunk that was temporarily retained may have existed when any of the rules was set.
    long effectiveChunk = decisions(chunk) > 0 ? Long.MAX_VALUE : chunk;
    long end =
        Math.max(
            strength(PolicyChange.LOCK, effectiveChunk),
            strength(PolicyChange.COMPLIANCE, effectiveChunk));
    long retentionSeconds = strength(PolicyChange.KEEP, effectiveChunk);
    long second = now.getEpochSecond();
    return second < end
        || retentionSeconds == FOREVER
        || conflicts().overridesLimits()
        || numbers(OBJECT_LOCK_FROM).anyMatch(from -> from <= effectiveChunk)
        || LongStream.of(newest.getEpochSecond(), value(PolicyChange.NEWEST + chunk))
            .filter(entry -> entry <= second)
            .anyMatch(entry -> second - entry < retentionSeconds || isUnseen(chunk, entry, second));
  }

  /**
   * Whether an entry is newer than all expired entries and within the retention time, so that
   * size-based expiry cannot have covered it.
   */
  private boolean isUnseen(long chunk, long entrySecond, long nowSecond) {
    return retentionBytes().isPresent()
        && chunk < value(PolicyChange.SEEN_BEFORE)
        && entrySecond > value(PolicyChange.SEEN_SECOND)
        && nowSecond - entrySecond < retentionTime().map(Duration::toSeconds).orElse(FOREVER);
  }

  /**
   * Returns how often an old chunk's retention has been toggled. It is retained if the count is
   * odd.
   */
  long decisions(long chunk) {
    return value(PolicyChange.CHUNK + chunk);
  }

  private boolean isHeld(long chunk) {
    return decisions(chunk) % 2 == 1;
  }

  /**
   * Returns the changes that expire or retain a chunk.
   *
   * @param newest timestamp of the newest entry in the deciding replica
   */
  public List<PolicyChange> expire(long chunk, boolean isHeldNow, Instant newest) {
    List<PolicyChange> changes = new ArrayList<>();
    if (chunk >= first()) {
      changes.add(PolicyChange.first(chunk + 1));
      changes.add(new PolicyChange(PolicyChange.SEEN_BEFORE, chunk + 1));
      changes.add(new PolicyChange(PolicyChange.SEEN_SECOND, newest.getEpochSecond()));
    } else if (isHeldNow && !isHeld(chunk)) {
      changes.add(new PolicyChange(PolicyChange.NEWEST + chunk, newest.getEpochSecond()));
    }
    if (isHeld(chunk) != isHeldNow) {
      changes.add(PolicyChange.chunk(chunk, decisions(chunk) + 1));
    }
    return changes;
  }

  /**
   * Validates changes: a compliance lock cannot be shortened, object lock excludes expiry, and the
   * total size of current and former held keys is limited.
   */
  public Decision check(List<PolicyChange> changes) {
    if (changes.stream()
        .filter(change -> !change.isHighWaterMark())
        .anyMatch(change -> change.onlyGrows() && change.value() < value(change.rule()))) {
      return Decision.LOCKED;
    }
    if (combinesExpiryWithObjectLock(changes)) {
      return Decision.OBJECT_LOCK;
    }
    boolean addsHold =
        changes.stream()
            .map(PolicyChange::rule)
            .anyMatch(rule -> rule.startsWith(PolicyChange.HOLD) && !registers.containsKey(rule));
    int bytes =
        with(changes).registers.keySet().stream()
            .filter(rule -> rule.startsWith(PolicyChange.HOLD))
            .mapToInt(String::length)
            .sum();
    return addsHold && bytes > MAX_HOLD_BYTES ? Decision.TOO_MANY_HOLDS : Decision.DONE;
  }

  public boolean getsObjectLockBy(List<PolicyChange> changes) {
    return changes.contains(PolicyChange.OBJECT_LOCK) && !hasObjectLock();
  }

  private boolean combinesExpiryWithObjectLock(List<PolicyChange> changes) {
    if (hasObjectLock()) {
      return changes.stream().anyMatch(change -> change.setsLimit() && change.value() > 0);
    }
    return changes.contains(PolicyChange.OBJECT_LOCK)
        && PolicyChange.LIMITS.stream().anyMatch(rule -> with(changes).value(rule) > 0);
  }

  /**
   * Returns the numbers of the unexpired chunks between {@code from} (inclusive) and {@code to}
   * (exclusive).
   */
  public LongStream live(long from, long to) {
    if (from >= first()) {
      return LongStream.range(from, to);
    }
    LongPredicate isInRange = chunk -> chunk >= from && chunk < Math.min(to, first());
    return LongStream.concat(
        toggledChunks().filter(isInRange).filter(this::isHeld).sorted(),
        LongStream.range(Math.max(from, first()), to));
  }

  /** Returns the numbers of old chunks that are or were retained past their expiry. */
  public LongStream toggledChunks() {
    return numbers(PolicyChange.CHUNK);
  }

  private LongStream numbers(String prefix) {
    return registers.tailMap(prefix).keySet().stream()
        .takeWhile(rule -> rule.startsWith(prefix))
        .mapToLong(rule -> Long.parseLong(rule.substring(prefix.length())));
  }
}
