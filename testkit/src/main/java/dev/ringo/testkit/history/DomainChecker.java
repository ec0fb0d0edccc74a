package dev.ringo.testkit.history;

import dev.ringo.testkit.history.DomainHistory.Get;
import dev.ringo.testkit.history.DomainHistory.Outcome;
import dev.ringo.testkit.history.DomainHistory.Put;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks whether a correct domain could have produced a history of puts and gets, regardless of
 * faults. The values of a key are an append-only list. A put takes effect once; if its outcome is
 * unknown, once or never. A get returns the list as it was at some moment during the get.
 *
 * <p>The check takes a second for a few million returned values.
 */
public final class DomainChecker {

  private DomainChecker() {}

  public static DomainReport check(DomainHistory history) {
    return check(history.puts(), history.gets());
  }

  /**
   * Checks operations, which may be in any order.
   *
   * @throws IllegalArgumentException if two puts have the same value
   */
  public static DomainReport check(Collection<Put> puts, Collection<Get> gets) {
    Map<String, Put> byValue = new HashMap<>();
    Map<String, List<Put>> putsByKey = new HashMap<>();
    Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
    for (Put put : puts) {
      if (byValue.put(put.value(), put) != null) {
        throw new IllegalArgumentException("put twice: " + ReportText.quoted(put.value()));
      }
      putsByKey.computeIfAbsent(put.key(), first -> new ArrayList<>()).add(put);
      outcomes.merge(put.outcome(), 1, Integer::sum);
    }
    Map<String, List<Get>> getsByKey = new HashMap<>();
    gets.forEach(get -> getsByKey.computeIfAbsent(get.key(), first -> new ArrayList<>()).add(get));

    Findings findings = new Findings();
    getsByKey.forEach(
        (key, keyGets) ->
            new KeyCheck(byValue, putsByKey.getOrDefault(key, List.of()), keyGets, findings).run());
    Set<String> keys = new HashSet<>(putsByKey.keySet());
    keys.addAll(getsByKey.keySet());
    return new DomainReport(keys.size(), outcomes, gets.size(), findings.violations());
  }
}
