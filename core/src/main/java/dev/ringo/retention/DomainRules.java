package dev.ringo.retention;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * The rules of a domain: how long its values are kept, which of them may not be removed, and which
 * chunks have expired. Nodes that learn of the same changes, in any order, have the same rules.
 *
 * @param registers a value for each rule, by the names of {@link RuleChange}
 */
public record DomainRules(
    @JsonProperty("registers") SortedMap<String, Register> registers) {

  /** A value with a version: the highest version counts, and of equal ones the highest value. */
  public record Register(
      @JsonProperty("version") long version,
      @JsonProperty("value") long value) {

    private static final Register UNSET = new Register(0, 0);

    private Register merge(Register other) {
      boolean isNewer =
          version > other.version || (version == other.version && value >= other.value);
      return isNewer ? this : other;
    }
  }

  /** A domain without rules keeps everything, and everything may be removed. */
  public static final DomainRules NONE = new DomainRules(new TreeMap<>());

  /** A chunk ends when it is full, or has the time or bytes to keep divided by this number. */
  public static final int CHUNKS = 10;

  /** Smaller chunks would end so often that puts have to wait. */
  private static final long LEAST_CHUNK = 16 * 1024 * 1024;

  /** The limit for one domain: the rules of all domains share 64 messages of 1,280 KiB. */
  private static final int MOST_BYTES = 64 * 1024;

  /** Joins a rule and a chunk to the name of a note: the rule's strength from this chunk on. */
  private static final String FROM = " from ";

  private static final long FOR_GOOD = Long.MAX_VALUE;

  public DomainRules {
    registers = Collections.unmodifiableSortedMap(new TreeMap<>(registers));
  }

  private Register register(String rule) {
    return registers.getOrDefault(rule, Register.UNSET);
  }

  private long value(String rule) {
    return register(rule).value();
  }

  /** Returns the rules after the changes of both. */
  public DomainRules merge(DomainRules other) {
    SortedMap<String, Register> all = new TreeMap<>(registers);
    other.registers.forEach((rule, register) -> all.merge(rule, register, Register::merge));
    return new DomainRules(all);
  }

  public DomainRules with(List<RuleChange> changes) {
    SortedMap<String, Register> changed = new TreeMap<>();
    for (RuleChange change : changes) {
      long version = change.onlyGrows() ? change.value() : register(change.rule()).version() + 1;
      changed.put(change.rule(), new Register(version, change.value()));
    }
    DomainRules after = merge(new DomainRules(changed));
    for (RuleChange change : changes) {
      String rule = change.rule().equals(RuleChange.KEEP_SIZE) ? RuleChange.KEEP : change.rule();
      if (List.of(RuleChange.KEEP, RuleChange.LOCK, RuleChange.COMPLIANCE).contains(rule)) {
        after = after.merge(notes(rule, after.strength(rule)));
      }
    }
    return after;
  }

  /** Returns the notes by which a rule gets weaker for all chunks, and stronger from the first. */
  private DomainRules notes(String rule, long strength) {
    SortedMap<String, Register> notes = new TreeMap<>();
    boolean isStronger = strength > strength(rule, first());
    LongStream.concat(numbers(rule + FROM), LongStream.of(0, isStronger ? first() : 0))
        .forEach(
            chunk -> {
              long value = chunk < first() ? Math.min(strength, strength(rule, chunk)) : strength;
              Register note = register(rule + FROM + chunk);
              if (value != note.value()) {
                notes.put(rule + FROM + chunk, new Register(note.version() + 1, value));
              }
            });
    return new DomainRules(notes);
  }

  /** Returns the second at which a lock ends, or the seconds for which values are surely kept. */
  private long strength(String rule) {
    if (!rule.equals(RuleChange.KEEP)) {
      return value(rule);
    }
    return keepSize().isPresent() ? 0 : keep().map(Duration::toSeconds).orElse(FOR_GOOD);
  }

  /** Returns the strength that a rule got before a chunk expired, as far as it still has it. */
  private long strength(String rule, long chunk) {
    long strength = strength(rule);
    // Older data directories store no first chunk for a rule, so it applies to all chunks.
    boolean lacksNote = strength != FOR_GOOD && noted(rule, Long.MAX_VALUE) < strength;
    return lacksNote ? strength : Math.min(strength, noted(rule, chunk));
  }

  private long noted(String rule, long chunk) {
    return numbers(rule + FROM)
        .filter(from -> from <= chunk)
        .map(from -> value(rule + FROM + from))
        .reduce(0, Math::max);
  }

  /** Returns the time for which values are kept at least; empty for good. */
  public Optional<Duration> keep() {
    return Optional.of(Duration.ofSeconds(value(RuleChange.KEEP))).filter(time -> !time.isZero());
  }

  /** Returns the bytes of keys and values that are kept at most; empty for any number. */
  public OptionalLong keepSize() {
    long bytes = value(RuleChange.KEEP_SIZE);
    return bytes == 0 ? OptionalLong.empty() : OptionalLong.of(bytes);
  }

  /** Returns the size at which a chunk is full. */
  public long chunkBytes(long usual) {
    return Math.min(usual, Math.max(LEAST_CHUNK, keepSize().orElse(Long.MAX_VALUE) / CHUNKS));
  }

  /** Returns the time before which nothing may be removed; 1970 if the domain was never locked. */
  public Instant lockEnd() {
    return Instant.ofEpochSecond(Math.max(value(RuleChange.LOCK), value(RuleChange.COMPLIANCE)));
  }

  /** Returns the end of the lock that cannot be lifted or shortened; 1970 if there was none. */
  public Instant complianceEnd() {
    return Instant.ofEpochSecond(value(RuleChange.COMPLIANCE));
  }

  /** Returns the keys under a legal hold, sorted. */
  public List<byte[]> holds() {
    return registers.tailMap(RuleChange.HOLD).entrySet().stream()
        .takeWhile(rule -> rule.getKey().startsWith(RuleChange.HOLD))
        .filter(rule -> rule.getValue().value() > 0)
        .map(rule -> rule.getKey().substring(RuleChange.HOLD.length()))
        .map(key -> key.getBytes(StandardCharsets.ISO_8859_1))
        .toList();
  }

  /** Whether a key is under a legal hold. */
  public boolean holds(byte[] key) {
    return value(RuleChange.hold(key, true).rule()) > 0;
  }

  /**
   * Returns whether the domain may be deleted, or the values of a key erased: neither while a lock
   * or a legal hold forbids it.
   *
   * @param now the time that the clocks of most nodes have reached; empty if that is not known
   */
  public Decision removal(Optional<byte[]> key, Optional<Instant> now) {
    if (now.orElse(Instant.EPOCH).isBefore(lockEnd())) {
      return now.isPresent() ? Decision.LOCKED : Decision.UNAVAILABLE;
    }
    boolean isHeld = key.map(this::holds).orElseGet(() -> !holds().isEmpty());
    return isHeld ? Decision.HELD : Decision.DONE;
  }

  /** Returns the reason for a refusal of {@link #removal}, and how to end it, if it is known. */
  public Optional<String> reasonOf(Decision refusal, Optional<byte[]> key) {
    return switch (refusal) {
      case LOCKED ->
          Optional.of(lockEnd())
              .filter(Instant.EPOCH::isBefore)
              .map(
                  complianceEnd().equals(lockEnd())
                      ? "the domain is locked for compliance until %s, and the lock cannot be lifted"
                          ::formatted
                      : "the domain is locked until %s: 'ringo rules DOMAIN --lock off' lifts the lock"
                          ::formatted);
      case HELD -> {
        List<byte[]> held = key.map(List::of).orElseGet(this::holds);
        String others = held.size() > 1 ? ", and " + (held.size() - 1) + " more" : "";
        yield held.stream()
            .findFirst()
            .map(first -> new String(first, StandardCharsets.UTF_8))
            .map(
                first ->
                    ("the key '%s' is under a legal hold%s: 'ringo rules DOMAIN --release %s' releases"
            + " it")
                        .formatted(first, others, first));
      }
      default -> Optional.empty();
    };
  }

  /** Returns the number of the oldest chunk that has not expired. */
  public long first() {
    return value(RuleChange.FIRST);
  }

  /** Whether a chunk has expired. A chunk before {@link #first} may stay all the same. */
  public boolean isExpired(long chunk) {
    return chunk < first() && !isHeld(chunk);
  }

  /**
   * Whether these rules forbid the expiry of a chunk, which a part of the cluster may have decided
   * by older rules or for other entries. A rule that was set after the chunk had expired does not
   * count.
   *
   * @param newest the time of a copy's newest entry, which does not count if it is in the future
   */
  public boolean protects(long chunk, Instant newest, Instant now) {
    // A chunk that stayed for a while may have been there when any of the rules was set.
    long place = decisions(chunk) > 0 ? Long.MAX_VALUE : chunk;
    long end = Math.max(strength(RuleChange.LOCK, place), strength(RuleChange.COMPLIANCE, place));
    long kept = strength(RuleChange.KEEP, place);
    long second = now.getEpochSecond();
    return second < end
        || kept == FOR_GOOD
        || LongStream.of(newest.getEpochSecond(), value(RuleChange.NEWEST + chunk))
            .filter(entry -> entry <= second)
            .anyMatch(entry -> second - entry < kept || isUnseen(chunk, entry, second));
  }

  /**
   * Whether an entry is newer than all that have expired, and not too old. So it is not among the
   * oldest of a domain that is too large.
   */
  private boolean isUnseen(long chunk, long entrySecond, long nowSecond) {
    return keepSize().isPresent()
        && chunk < value(RuleChange.SEEN_BEFORE)
        && entrySecond > value(RuleChange.SEEN_SECOND)
        && nowSecond - entrySecond < keep().map(Duration::toSeconds).orElse(FOR_GOOD);
  }

  /** Returns the number of decisions whether an old chunk stays: it stays if that is odd. */
  long decisions(long chunk) {
    return value(RuleChange.CHUNK + chunk);
  }

  private boolean isHeld(long chunk) {
    return decisions(chunk) % 2 == 1;
  }

  /**
   * Returns the changes by which a chunk expires, or stays.
   *
   * @param newest the time of the newest entry in the copy that decides
   */
  public List<RuleChange> expire(long chunk, boolean isHeldNow, Instant newest) {
    List<RuleChange> changes = new ArrayList<>();
    if (chunk >= first()) {
      changes.add(RuleChange.first(chunk + 1));
      changes.add(new RuleChange(RuleChange.SEEN_BEFORE, chunk + 1));
      changes.add(new RuleChange(RuleChange.SEEN_SECOND, newest.getEpochSecond()));
    } else if (isHeldNow && !isHeld(chunk)) {
      changes.add(new RuleChange(RuleChange.NEWEST + chunk, newest.getEpochSecond()));
    }
    if (isHeld(chunk) != isHeldNow) {
      changes.add(RuleChange.chunk(chunk, decisions(chunk) + 1));
    }
    return changes;
  }

  /**
   * Returns whether changes are allowed: a lock for compliance cannot be shortened, and only so
   * many keys can be held, now or earlier.
   */
  public Decision check(List<RuleChange> changes) {
    if (changes.stream()
        .anyMatch(change -> change.onlyGrows() && change.value() < value(change.rule()))) {
      return Decision.LOCKED;
    }
    boolean addsHold =
        changes.stream()
            .map(RuleChange::rule)
            .anyMatch(rule -> rule.startsWith(RuleChange.HOLD) && !registers.containsKey(rule));
    int bytes =
        with(changes).registers.keySet().stream()
            .filter(rule -> rule.startsWith(RuleChange.HOLD))
            .mapToInt(String::length)
            .sum();
    return addsHold && bytes > MOST_BYTES ? Decision.TOO_MANY_HOLDS : Decision.DONE;
  }

  /** Returns the numbers of the existing chunks from one number up to, but without, another one. */
  public LongStream live(long from, long to) {
    if (from >= first()) {
      return LongStream.range(from, to);
    }
    LongPredicate isWanted = chunk -> chunk >= from && chunk < Math.min(to, first());
    return LongStream.concat(
        decided().filter(isWanted).filter(this::isHeld).sorted(),
        LongStream.range(Math.max(from, first()), to));
  }

  /** Returns the numbers of old chunks that stay, or stayed for a while. */
  public LongStream decided() {
    return numbers(RuleChange.CHUNK);
  }

  private LongStream numbers(String prefix) {
    return registers.tailMap(prefix).keySet().stream()
        .takeWhile(rule -> rule.startsWith(prefix))
        .mapToLong(rule -> Long.parseLong(rule.substring(prefix.length())));
  }
}
