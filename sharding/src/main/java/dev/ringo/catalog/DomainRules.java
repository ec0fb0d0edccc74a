package dev.ringo.catalog;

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
public record DomainRules(SortedMap<String, Register> registers) {

  /** A value with a version: the highest version counts, and of equal ones the highest value. */
  public record Register(long version, long value) {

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

  DomainRules with(List<RuleChange> changes) {
    SortedMap<String, Register> changed = new TreeMap<>();
    for (RuleChange change : changes) {
      long version = change.onlyGrows() ? change.value() : register(change.rule()).version() + 1;
      changed.put(change.rule(), new Register(version, change.value()));
      if (change.endsLimit()) {
        changed.put(RuleChange.KEPT_FROM, new Register(first() + 1, first()));
      }
    }
    return merge(new DomainRules(changed));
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
                      ? "the domain is locked for compliance until %s, and nobody can end that"
                          ::formatted
                      : "the domain is locked until %s: 'ringo rules DOMAIN --lock off' ends that"
                          ::formatted);
      case HELD -> {
        List<byte[]> held = key.map(List::of).orElseGet(this::holds);
        String others = held.size() > 1 ? ", and " + (held.size() - 1) + " more" : "";
        yield held.stream()
            .findFirst()
            .map(first -> new String(first, StandardCharsets.UTF_8))
            .map(
                first ->
                    "the key '%s' is under a legal hold%s: 'ringo rules DOMAIN --release %s' ends that"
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
   * by older rules or for other entries. One chunk does not show whether a domain is too large.
   *
   * @param newest the time of the chunk's newest entry, which does not count if it is in the future
   */
  public boolean protects(long chunk, Instant newest, Instant now) {
    Register keptFrom = register(RuleChange.KEPT_FROM);
    boolean isKept =
        keep()
            .map(age -> !newest.isAfter(now) && newest.plus(age).isAfter(now))
            .orElse(keptFrom.version() > 0 && chunk >= keptFrom.value());
    return now.isBefore(lockEnd()) || (isKept && keepSize().isEmpty());
  }

  /** Returns the number of decisions whether an old chunk stays: it stays if that is odd. */
  long decisions(long chunk) {
    return value(RuleChange.CHUNK + chunk);
  }

  private boolean isHeld(long chunk) {
    return decisions(chunk) % 2 == 1;
  }

  /** Returns the changes by which a chunk expires, or stays for its held keys. */
  List<RuleChange> expire(long chunk, boolean isHeldNow) {
    List<RuleChange> changes = new ArrayList<>();
    if (chunk >= first()) {
      changes.add(RuleChange.first(chunk + 1));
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
  Decision check(List<RuleChange> changes) {
    if (changes.stream()
        .anyMatch(change -> change.onlyGrows() && change.value() < value(change.rule()))) {
      return Decision.LOCKED;
    }
    boolean addsHold =
        changes.stream()
            .map(RuleChange::rule)
            .anyMatch(rule -> rule.startsWith(RuleChange.HOLD) && !registers.containsKey(rule));
    int bytes = with(changes).registers.keySet().stream().mapToInt(String::length).sum();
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
  LongStream decided() {
    return registers.tailMap(RuleChange.CHUNK).keySet().stream()
        .takeWhile(rule -> rule.startsWith(RuleChange.CHUNK))
        .mapToLong(rule -> Long.parseLong(rule.substring(RuleChange.CHUNK.length())));
  }
}
