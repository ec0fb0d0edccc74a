package dev.ringo.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.testkit.history.DomainHistory.Get;
import dev.ringo.testkit.history.DomainHistory.Outcome;
import dev.ringo.testkit.history.DomainHistory.Put;
import dev.ringo.testkit.history.Verdict.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;

/** The checker of domains and the one for linearizability agree on small random histories. */
@Tag("nightly")
final class RandomHistoriesTest {

  /** A list with appends and reads, as a model of the values of a key. */
  private static final class AppendOnly implements Model<List<String>, String, List<String>> {

    @Override
    public List<String> initial() {
      return List.of();
    }

    /** Appends the request, or reads if the request is empty. */
    @Override
    public Optional<List<String>> next(
        List<String> now, String request, Optional<List<String>> answer) {
      if (request.isEmpty()) {
        return answer.filter(now::equals);
      }
      List<String> longer = new ArrayList<>(now);
      longer.add(request);
      return Optional.of(longer);
    }
  }

  @Property(tries = 20_000, shrinking = ShrinkingMode.OFF)
  void domainsAreJudgedAsByLinearizability(@ForAll Random random) {
    List<Put> puts = new ArrayList<>();
    int size = 1 + random.nextInt(4);
    for (int i = 0; i < size; i++) {
      puts.add(randomPut(random, "v" + i));
    }
    List<Get> gets = new ArrayList<>();
    int reads = 1 + random.nextInt(4);
    for (int i = 0; i < reads; i++) {
      long invoked = random.nextInt(14);
      Span span = new Span(invoked, invoked + random.nextInt(6));
      gets.add(new Get("k", randomAnswer(random, size), span));
    }
    boolean expected =
        Linearizability.check(new AppendOnly(), asOperations(puts, gets), Bound.DEFAULT).result()
            == Result.LINEARIZABLE;
    Statistics.collect(expected);
    assertThat(DomainChecker.check(puts, gets).isClean())
        .as("%s %s", puts, gets)
        .isEqualTo(expected);
  }

  private static Put randomPut(Random random, String value) {
    long invoked = random.nextInt(10);
    Outcome outcome = random.nextInt(8) == 0 ? Outcome.NOT_STORED : Outcome.STORED;
    return random.nextInt(4) == 0
        ? new Put("k", value, Outcome.UNKNOWN, new Span(invoked, Span.NEVER))
        : new Put("k", value, outcome, new Span(invoked, invoked + random.nextInt(6)));
  }

  /** Returns mostly a prefix of the values in order, so that many histories are valid. */
  private static List<String> randomAnswer(Random random, int values) {
    List<String> answer = new ArrayList<>();
    int length = random.nextInt(values + 1);
    for (int i = 0; i < length; i++) {
      answer.add("v" + (random.nextInt(12) == 0 ? random.nextInt(values + 1) : i));
    }
    if (random.nextInt(12) == 0) {
      Collections.shuffle(answer, random);
    }
    return answer;
  }

  private static List<Operation<String, List<String>>> asOperations(
      List<Put> puts, List<Get> gets) {
    List<Operation<String, List<String>>> history = new ArrayList<>();
    for (Put put : puts) {
      switch (put.outcome()) {
        case STORED -> history.add(Operation.answered(put.value(), List.of(), put.span()));
        case UNKNOWN -> history.add(Operation.unknown(put.value(), put.span().invoked()));
        case NOT_STORED -> {
          // The put never takes effect.
        }
      }
    }
    gets.forEach(get -> history.add(Operation.answered("", get.values(), get.span())));
    return history;
  }
}
