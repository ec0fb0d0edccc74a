package dev.ringo.testkit.history;

import dev.ringo.testkit.history.DomainHistory.Get;
import dev.ringo.testkit.history.DomainHistory.Outcome;
import dev.ringo.testkit.history.DomainHistory.Put;
import dev.ringo.testkit.history.Violation.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks the gets of one key, in invocation order. */
final class KeyCheck {

  /** A value that was put or returned, and its put, if there is one. */
  private static final class Item {

    private final String value;
    private final Put put;
    private Get shownFirst;

    /** Number of the last answer that has the value. */
    private int seenIn = -1;

    Item(String value, Put put) {
      this.value = value;
      this.put = put;
    }

    /** Returns the time after which every get must return the value. */
    private long due() {
      if (put == null || put.outcome() == Outcome.NOT_STORED) {
        return Span.NEVER;
      }
      long shown = shownFirst == null ? Span.NEVER : shownFirst.span().returned();
      return put.outcome() == Outcome.STORED ? Math.min(shown, put.span().returned()) : shown;
    }
  }

  private record Answer(Get get, int number, List<Item> items) {

    boolean shows(Item item) {
      return item.seenIn == number;
    }
  }

  private static final int SIMILARITY_LENGTH = 12;

  private final Map<String, Put> byValue;
  private final List<Put> puts;
  private final Findings findings;
  private final Map<String, Item> items = new HashMap<>();
  private final List<Answer> answers = new ArrayList<>();

  /**
   * Prepares the check.
   *
   * @param byValue the puts of all keys, by their values
   * @param puts the puts of this key
   */
  KeyCheck(Map<String, Put> byValue, List<Put> puts, List<Get> gets, Findings findings) {
    this.byValue = byValue;
    this.puts = puts;
    this.findings = findings;
    puts.forEach(put -> items.put(put.value(), new Item(put.value(), put)));
    gets.stream()
        .sorted(Comparator.comparingLong(get -> get.span().invoked()))
        .forEach(get -> answers.add(new Answer(get, answers.size(), itemsOf(get))));
  }

  private List<Item> itemsOf(Get get) {
    List<Item> shown = new ArrayList<>(get.values().size());
    for (String value : get.values()) {
      Item item = items.computeIfAbsent(value, first -> new Item(value, byValue.get(value)));
      if (item.shownFirst == null || get.span().returned() < item.shownFirst.span().returned()) {
        item.shownFirst = get;
      }
      shown.add(item);
    }
    return shown;
  }

  void run() {
    List<Item> due =
        items.values().stream()
            .filter(item -> item.due() != Span.NEVER)
            .sorted(Comparator.comparingLong(Item::due))
            .toList();
    Get longest = null;
    List<Get> wellFormed = new ArrayList<>();
    for (Answer answer : answers) {
      boolean valid = checkValues(answer);
      valid &= checkComplete(answer, due);
      valid &= checkOrder(answer);
      if (valid) {
        wellFormed.add(answer.get);
        longest = longest == null || isLonger(answer.get, longest) ? answer.get : longest;
      }
    }
    for (Get get : wellFormed) {
      checkIsPrefix(get, longest);
    }
  }

  private static boolean isLonger(Get get, Get than) {
    return get.values().size() > than.values().size();
  }

  private boolean checkValues(Answer answer) {
    boolean valid = true;
    for (Item item : answer.items) {
      if (answer.shows(item)) {
        String twice = "shows " + ReportText.quoted(item.value) + " more than once";
        valid = report(Kind.DOUBLED, answer.get, item.value, twice);
      }
      item.seenIn = answer.number;
      valid &= checkValue(answer.get, item);
    }
    return valid;
  }

  private boolean checkValue(Get get, Item item) {
    Put put = item.put;
    if (put == null) {
      return reportUnknownValue(get, item.value);
    }
    if (!put.key().equals(get.key())) {
      String elsewhere = ", which was put under the key " + ReportText.quoted(put.key());
      return report(Kind.FROM_NOWHERE, get, item.value, "shows " + describe(put) + elsewhere);
    }
    if (get.span().isBefore(put.span())) {
      String early = " before it was put";
      return report(Kind.FROM_NOWHERE, get, item.value, "shows " + describe(put) + early);
    }
    if (put.outcome() == Outcome.NOT_STORED) {
      String reported = ", of which its writer was told that it is not stored";
      return report(
          Kind.NOT_STORED_BUT_SHOWN, get, item.value, "shows " + describe(put) + reported);
    }
    return true;
  }

  private boolean reportUnknownValue(Get get, String value) {
    for (Put put : puts) {
      if (looksLike(value, put.value())) {
        String description =
            "shows "
                + ReportText.quoted(value)
                + ", which is not all of "
                + ReportText.quoted(put.value());
        return report(Kind.BROKEN, get, value, description + " (put " + put.span() + ")");
      }
    }
    return report(
        Kind.FROM_NOWHERE, get, value, "shows " + ReportText.quoted(value) + ", which nobody put");
  }

  /** Whether two strings share a prefix or a suffix. */
  private static boolean looksLike(String shown, String put) {
    int letters = Math.min(SIMILARITY_LENGTH, Math.min(shown.length(), (put.length() + 1) / 2));
    return letters == 0
        || shown.startsWith(put.substring(0, letters))
        || shown.endsWith(put.substring(put.length() - letters));
  }

  /** Whether an answer has all values that it must have. */
  private boolean checkComplete(Answer answer, List<Item> due) {
    Get get = answer.get;
    Put newest = newest(answer);
    long invoked = get.span().invoked();
    long dueBefore = newest == null ? invoked : Math.max(invoked, newest.span().invoked());
    boolean valid = true;
    for (Item item : due) {
      if (item.due() >= dueBefore) {
        break;
      }
      if (answer.shows(item)) {
        continue;
      }
      String misses = "misses " + describe(item.put);
      if (item.put.span().isBefore(get.span())) {
        String reason = ", acknowledged before it began";
        valid = report(Kind.LOST, get, item.value, misses + reason);
      } else if (item.due() < invoked) {
        String reason = ", which an earlier get (" + item.shownFirst.span() + ") had shown";
        valid = report(Kind.VANISHED, get, item.value, misses + reason);
      } else {
        String reason = " but shows the later " + describe(newest);
        valid = report(Kind.REORDERED, get, item.value, misses + reason);
      }
    }
    return valid;
  }

  /** Returns the put that began last among those in an answer. */
  private static Put newest(Answer answer) {
    Put newest = null;
    for (Item item : answer.items) {
      if (item.put != null
          && (newest == null || item.put.span().invoked() > newest.span().invoked())) {
        newest = item.put;
      }
    }
    return newest;
  }

  /** Whether the order of the values respects the real-time order of their puts. */
  private boolean checkOrder(Answer answer) {
    boolean valid = true;
    Put firstEnded = null;
    for (int i = answer.items.size() - 1; i >= 0; i--) {
      Put put = answer.items.get(i).put;
      if (put == null) {
        continue;
      }
      if (firstEnded != null && firstEnded.span().isBefore(put.span())) {
        String pair = put.value() + '\n' + firstEnded.value();
        String description = "shows " + describe(put) + " before " + describe(firstEnded);
        valid = report(Kind.REORDERED, answer.get, pair, description + ", acknowledged earlier");
      }
      if (put.outcome() == Outcome.STORED
          && (firstEnded == null || put.span().returned() < firstEnded.span().returned())) {
        firstEnded = put;
      }
    }
    return valid;
  }

  private static String describe(Put put) {
    return ReportText.quoted(put.value()) + " (put " + put.span() + ")";
  }

  private void checkIsPrefix(Get get, Get longest) {
    for (int i = 0; i < get.values().size(); i++) {
      String value = get.values().get(i);
      String other = longest.values().get(i);
      if (!value.equals(other)) {
        String at = " at position " + (i + 1);
        String description =
            "shows "
                + ReportText.quoted(value)
                + at
                + ", where another get ("
                + longest.span()
                + ")";
        report(Kind.CONTRADICTION, get, value, description + " shows " + ReportText.quoted(other));
        return;
      }
    }
  }

  /** Records a violation and returns false. */
  private boolean report(Kind kind, Get get, String value, String description) {
    findings.add(kind, get, value, description);
    return false;
  }
}
