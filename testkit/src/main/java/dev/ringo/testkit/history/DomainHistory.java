package dev.ringo.testkit.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The puts and gets of clients, recorded while they run, in any number of threads. Keys and values
 * are strings, in which each character stands for a byte (ISO 8859-1). Each put has a unique value,
 * which identifies its entry.
 *
 * <p>The history is in memory and has a limit. A put takes about 200 bytes, its key and its value;
 * a get takes about 100 bytes, and 4 for each value.
 */
public final class DomainHistory {

  /** Default for the number of operations in a history. */
  public static final int DEFAULT_LIMIT = 4_000_000;

  public enum Outcome {
    STORED,
    /** The value may or may not be stored, now or later. */
    UNKNOWN,
    /** The value is not stored, and never will be. */
    NOT_STORED
  }

  /** A put as its writer saw it. Retries of a put belong to it. */
  public record Put(String key, String value, Outcome outcome, Span span) {}

  /** A get that returned all values. */
  public record Get(String key, List<String> values, Span span) {}

  private final long startNanos = System.nanoTime();
  private final int limit;
  private final AtomicInteger operations = new AtomicInteger();
  private final Map<String, PendingPut> puts = new ConcurrentHashMap<>();
  private final Collection<Get> gets = new ConcurrentLinkedQueue<>();

  public DomainHistory() {
    this(DEFAULT_LIMIT);
  }

  /**
   * @param limit maximum number of operations
   */
  public DomainHistory(int limit) {
    this.limit = limit;
  }

  /**
   * Records a put that is about to be sent. Its outcome is unknown until it is reported.
   *
   * @throws IllegalArgumentException if the value was put before
   * @throws IllegalStateException if the history is full
   */
  public PendingPut put(String key, String value) {
    count();
    PendingPut put = new PendingPut(key, value);
    if (puts.putIfAbsent(value, put) != null) {
      throw new IllegalArgumentException("a value is put once only: " + ReportText.quoted(value));
    }
    return put;
  }

  /**
   * Records a get that is about to be sent, and must find all values. It counts once it returns.
   *
   * @throws IllegalStateException if the history is full
   */
  public PendingGet get(String key) {
    count();
    return new PendingGet(key);
  }

  private void count() {
    if (operations.incrementAndGet() > limit) {
      throw new IllegalStateException("the history is full: it takes " + limit + " operations");
    }
  }

  public int size() {
    return operations.get();
  }

  /** Returns all puts so far, including those in flight. */
  public List<Put> puts() {
    List<Put> all = new ArrayList<>(puts.size());
    puts.values().forEach(put -> all.add(put.done));
    return all;
  }

  public List<Get> gets() {
    return List.copyOf(gets);
  }

  private long now() {
    return System.nanoTime() - startNanos;
  }

  /** A put in flight. One thread reports its outcome, once. */
  public final class PendingPut {

    private volatile Put done;

    private PendingPut(String key, String value) {
      done = new Put(key, value, Outcome.UNKNOWN, new Span(now(), Span.NEVER));
    }

    public void stored() {
      end(Outcome.STORED, now());
    }

    public void notStored() {
      end(Outcome.NOT_STORED, now());
    }

    /** Reports that the value may be stored, now or later. */
    public void unknown() {
      end(Outcome.UNKNOWN, Span.NEVER);
    }

    private void end(Outcome outcome, long returned) {
      done = new Put(done.key, done.value, outcome, new Span(done.span.invoked(), returned));
    }
  }

  /** A get in flight. */
  public final class PendingGet {

    private final String key;
    private final long invoked = now();

    private PendingGet(String key) {
      this.key = key;
    }

    /** Reports the values of the key, in the order of the answer. */
    public void returned(List<String> values) {
      Span span = new Span(invoked, now());
      gets.add(new Get(key, values.stream().map(DomainHistory.this::intern).toList(), span));
    }
  }

  /** Returns the string of the put instead of an equal one, to save memory. */
  private String intern(String value) {
    PendingPut put = puts.get(value);
    return put == null ? value : put.done.value;
  }
}
