package dev.ringo.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.testkit.history.Register.Answer;
import dev.ringo.testkit.history.Register.Change;
import dev.ringo.testkit.history.Register.Changed;
import dev.ringo.testkit.history.Register.Delete;
import dev.ringo.testkit.history.Register.DeleteIfVersion;
import dev.ringo.testkit.history.Register.Read;
import dev.ringo.testkit.history.Register.RefusedAt;
import dev.ringo.testkit.history.Register.Request;
import dev.ringo.testkit.history.Register.SetIfValue;
import dev.ringo.testkit.history.Register.SetIfVersion;
import dev.ringo.testkit.history.Register.Shown;
import dev.ringo.testkit.history.Register.Write;
import dev.ringo.testkit.history.Verdict.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.Assume;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;
import net.jqwik.api.statistics.StatisticsReport;

/** The checker accepts all histories that a correct map can produce, and no others. */
@Tag("nightly")
final class RegisterCheckerTest {

  private static Verdict<Request, Answer> verdict(List<Operation<Request, Answer>> history) {
    return RegisterChecker.verdict(history, Bound.DEFAULT);
  }

  private static List<Operation<Request, Answer>> randomExecution(Random random) {
    int clients = 1 + random.nextInt(6);
    return RandomExecution.history(random, clients, 20 + random.nextInt(150), random.nextInt(20));
  }

  @Property(tries = 1_000, shrinking = ShrinkingMode.OFF)
  void historiesOfACorrectMapAreAccepted(@ForAll Random random) {
    List<Operation<Request, Answer>> history = randomExecution(random);
    Verdict<Request, Answer> verdict = verdict(history);
    assertThat(verdict.result()).isEqualTo(Result.LINEARIZABLE);
    List<Operation<Request, Answer>> order = verdict.order();
    assertThat(EveryOrder.isExplainedBy(new Register(), history, order)).isTrue();
  }

  @Property(tries = 3_000, shrinking = ShrinkingMode.OFF)
  @StatisticsReport(onFailureOnly = true)
  void eachAnomalyIsFound(@ForAll Anomaly anomaly, @ForAll Random random) {
    List<Operation<Request, Answer>> history =
        RandomExecution.history(random, 1 + random.nextInt(5), 100, random.nextInt(15));
    Optional<List<Operation<Request, Answer>>> worse = anomaly.into(history, random);
    Statistics.label("there was a place for it").collect(anomaly, worse.isPresent());
    Assume.that(worse.isPresent());
    assertThat(verdict(worse.get()).result()).as("%s", anomaly).isEqualTo(Result.NOT_LINEARIZABLE);
  }

  /** Histories have all kinds of requests and answers, but few values and versions. */
  @Property(tries = 30_000, shrinking = ShrinkingMode.OFF)
  @StatisticsReport(onFailureOnly = true)
  void smallHistoriesAreJudgedAsByBruteForce(@ForAll Random random) {
    List<Operation<Request, Answer>> history = new ArrayList<>();
    int size = 1 + random.nextInt(5);
    for (int i = 0; i < size; i++) {
      history.add(randomOperation(random));
    }
    compare(history);
  }

  /** Most histories are valid, and become invalid with one changed answer. */
  @Property(tries = 10_000, shrinking = ShrinkingMode.OFF)
  @StatisticsReport(onFailureOnly = true)
  void nearlyValidHistoriesAreJudgedAsByBruteForce(@ForAll Random random) {
    List<Operation<Request, Answer>> history =
        new ArrayList<>(
            RandomExecution.history(
                random, 1 + random.nextInt(3), 2 + random.nextInt(5), random.nextInt(40)));
    int changed = random.nextInt(history.size());
    Operation<Request, Answer> was = history.get(changed);
    if (was.answer().isPresent()) {
      history.set(
          changed,
          Operation.answered(was.request(), randomAnswer(random, was.request()), was.span()));
    }
    compare(history);
  }

  private static void compare(List<Operation<Request, Answer>> history) {
    long highest = history.stream().mapToLong(RegisterCheckerTest::highest).max().orElse(0);
    boolean expected = new EveryVersion(highest + history.size()).explains(history);
    Statistics.collect(expected);
    Verdict<Request, Answer> verdict = verdict(history);
    assertThat(isLinearizable(verdict)).as("%s", history).isEqualTo(expected);
    Verdict<Request, Answer> withoutClues =
        Linearizability.check(new Register(), history, Bound.DEFAULT);
    assertThat(isLinearizable(withoutClues)).as("%s", history).isEqualTo(expected);
  }

  private static boolean isLinearizable(Verdict<Request, Answer> verdict) {
    return verdict.result() == Result.LINEARIZABLE;
  }

  private static long highest(Operation<Request, Answer> operation) {
    long expected =
        operation.request() instanceof SetIfVersion set
            ? set.expected()
            : operation.request() instanceof DeleteIfVersion delete ? delete.expected() : 0;
    long told = 0;
    if (operation.answer().isPresent()) {
      Answer answer = operation.answer().get();
      told =
          answer instanceof Shown shown
              ? shown.version()
              : answer instanceof Changed changed
                  ? changed.version()
                  : ((RefusedAt) answer).version();
    }
    return Math.max(expected, told);
  }

  private static Operation<Request, Answer> randomOperation(Random random) {
    long invoked = random.nextInt(12);
    Request request =
        switch (random.nextInt(8)) {
          case 0, 1 -> new Write(randomValue(random));
          case 2 -> new Delete();
          case 3 -> new SetIfValue(randomContent(random), randomValue(random));
          case 4 -> new SetIfVersion(random.nextInt(5), randomValue(random));
          case 5 -> new DeleteIfVersion(1 + random.nextInt(4));
          default -> new Read();
        };
    return random.nextInt(4) == 0
        ? Operation.unknown(request, invoked)
        : Operation.answered(
            request, randomAnswer(random, request), new Span(invoked, invoked + random.nextInt(8)));
  }

  private static Answer randomAnswer(Random random, Request request) {
    if (!(request instanceof Change)) {
      Optional<String> content = randomContent(random);
      return new Shown(content, content.isPresent() ? 1 + random.nextInt(4) : 0);
    }
    return request instanceof Write || request instanceof Delete || random.nextInt(2) == 0
        ? new Changed(1 + random.nextInt(4))
        : new RefusedAt(random.nextInt(5));
  }

  private static Optional<String> randomContent(Random random) {
    return random.nextInt(4) == 0 ? Optional.empty() : Optional.of(randomValue(random));
  }

  private static String randomValue(Random random) {
    return random.nextBoolean() ? "a" : "b";
  }

  /** The history is like ten minutes of load on one key, with some thousands of lost answers. */
  @Example
  void aLongHistoryIsDecidedQuickly() {
    List<Operation<Request, Answer>> history =
        RandomExecution.history(new Random(1), 12, 200_000, 2);
    Bound small = new Bound(Duration.ofMinutes(1), 1_000_000);
    assertThat(RegisterChecker.verdict(history, small).result()).isEqualTo(Result.LINEARIZABLE);
    List<Operation<Request, Answer>> worse =
        Anomaly.REFUSED_WITHOUT_REASON.into(history, new Random(2)).orElseThrow();
    assertThat(RegisterChecker.verdict(worse, small).result()).isEqualTo(Result.NOT_LINEARIZABLE);
  }
}
