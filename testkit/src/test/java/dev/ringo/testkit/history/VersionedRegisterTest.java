package dev.ringo.testkit.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.testkit.history.Register.Answer;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The possible answers of a map that numbers its changes. Times are in seconds. */
final class VersionedRegisterTest {

  private static final long SECOND = 1_000_000_000;
  private static final long ABSENT = 0;

  private final List<Operation<Request, Answer>> history = new ArrayList<>();

  private void done(Request request, Answer answer, long invoked, long returned) {
    history.add(Operation.answered(request, answer, new Span(invoked * SECOND, returned * SECOND)));
  }

  private void unknown(Request request, long invoked) {
    history.add(Operation.unknown(request, invoked * SECOND));
  }

  private void put(String value, long version, long invoked, long returned) {
    done(new Write(value), new Changed(version), invoked, returned);
  }

  private void delete(long version, long invoked, long returned) {
    done(new Delete(), new Changed(version), invoked, returned);
  }

  private void set(long expected, String value, long version, long invoked, long returned) {
    done(set(expected, value), new Changed(version), invoked, returned);
  }

  private static SetIfVersion set(long expected, String value) {
    return new SetIfVersion(expected, value);
  }

  private static RefusedAt at(long current) {
    return new RefusedAt(current);
  }

  private void get(String value, long version, long invoked, long returned) {
    Shown shown = new Shown(Optional.of(value), version);
    done(new Read(), shown, invoked, returned);
  }

  private void getNothing(long invoked, long returned) {
    done(new Read(), new Shown(Optional.empty(), 0), invoked, returned);
  }

  private boolean isLinearizable() {
    RegisterReport report = RegisterChecker.check(Map.of("k", history), Bound.DEFAULT);
    assertThat(report.undecided()).isEmpty();
    return report.isClean();
  }

  @Test
  void everyOperationOnceInTurn() {
    getNothing(0, 1);
    done(new SetIfVersion(ABSENT, "a"), new Changed(4), 2, 3);
    done(new SetIfVersion(ABSENT, "b"), at(4), 4, 5);
    get("a", 4, 6, 7);
    set(4, "b", 6, 8, 9);
    done(set(4, "c"), at(6), 10, 11);
    done(new SetIfValue(Optional.of("b"), "bb"), new Changed(7), 12, 13);
    done(new DeleteIfVersion(6), at(7), 14, 15);
    done(new DeleteIfVersion(7), new Changed(10), 16, 17);
    done(set(7, "d"), new RefusedAt(ABSENT), 18, 19);
    getNothing(20, 21);
    put("e", 11, 22, 23);
    assertThat(isLinearizable()).isTrue();
  }

  @Test
  void aStaleReadIsFound() {
    put("a", 1, 0, 1);
    put("b", 2, 2, 3);
    get("a", 1, 4, 5);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void aLostUpdateIsFound() {
    put("a", 1, 0, 1);
    set(1, "b", 2, 2, 9);
    set(1, "c", 3, 2, 9);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void aLostUpdateByAFunctionIsFound() {
    put("0", 1, 0, 1);
    done(new SetIfValue(Optional.of("0"), "1"), new Changed(2), 2, 9);
    done(new SetIfValue(Optional.of("0"), "1"), new Changed(3), 2, 9);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void aPutThatTookEffectTwiceIsFound() {
    put("a", 5, 0, 9);
    get("a", 3, 1, 2);
    assertThat(isLinearizable()).isFalse();
    history.clear();
    unknown(new Write("a"), 0);
    get("a", 3, 1, 2);
    put("b", 4, 3, 4);
    get("a", 5, 5, 6);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void aResurrectedValueIsDetected() {
    put("a", 1, 0, 1);
    delete(2, 2, 3);
    get("a", 1, 4, 5);
    assertThat(isLinearizable()).isFalse();
    history.clear();
    put("a", 1, 0, 1);
    delete(2, 2, 3);
    get("a", 3, 4, 5);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void aDeleteThatDidNothingIsFound() {
    put("a", 1, 0, 1);
    delete(2, 2, 3);
    done(new SetIfVersion(ABSENT, "b"), at(1), 4, 5);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void aFailedChangeReportsAVersionThatExisted() {
    put("a", 1, 0, 1);
    put("b", 5, 2, 3);
    List<Operation<Request, Answer>> before = List.copyOf(history);
    for (RefusedAt impossible : List.of(at(1), at(3), at(4), at(7), new RefusedAt(ABSENT))) {
      history.clear();
      history.addAll(before);
      done(set(4, "c"), impossible, 4, 5);
      assertThat(isLinearizable()).as("%s", impossible).isFalse();
    }
    history.clear();
    history.addAll(before);
    done(set(4, "c"), at(5), 4, 5);
    assertThat(isLinearizable()).isTrue();
  }

  @Test
  void aFailedChangeMayHaveMetALostOne() {
    put("a", 1, 0, 1);
    unknown(new Write("lost"), 2);
    done(set(1, "b"), at(3), 4, 5);
    set(3, "c", 4, 6, 7);
    assertThat(isLinearizable()).isTrue();
    get("lost", 3, 8, 9);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void aFailedChangeChangesNothing() {
    put("a", 1, 0, 1);
    done(set(7, "b"), at(1), 2, 3);
    get("b", 2, 4, 5);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void aLostChangeTakesAVersionToo() {
    put("a", 1, 0, 1);
    unknown(new Delete(), 2);
    getNothing(3, 4);
    put("b", 3, 5, 6);
    assertThat(isLinearizable()).isTrue();
    history.remove(3);
    put("b", 2, 5, 6);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void versionsRiseInTime() {
    put("a", 2, 0, 1);
    put("b", 1, 2, 3);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void concurrentWritesComeInTheOrderOfTheirVersions() {
    put("a", 2, 0, 9);
    put("b", 1, 0, 9);
    get("b", 1, 1, 2);
    get("a", 2, 3, 4);
    assertThat(isLinearizable()).isTrue();
    get("b", 1, 5, 6);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void aReportShowsTheValueAtWhichTheSearchFails() {
    put("a", 1, 0, 1);
    set(1, "b", 2, 2, 3);
    set(1, "c", 3, 2, 3);
    String report = RegisterChecker.check(Map.of("k", history), Bound.DEFAULT).toString();
    assertThat(report)
        .contains("one explains 2, and ends with\n      Write[value=a]")
        .contains("so that it holds \"b\" with version 2, after which none of these can")
        .endsWith("(2.0000 s to 3.0000 s)")
        .contains("\n      SetIfVersion[expected=1, value=c] -> Changed");
  }

  @Test
  void aReportStaysShort() {
    put("a", 1, 0, 1);
    for (int i = 0; i < 100; i++) {
      unknown(new Write("lost " + i), 2);
    }
    get("from nowhere", 2, 3, 4);
    String report = RegisterChecker.check(Map.of("k", history), Bound.DEFAULT).toString();
    assertThat(report).contains("Read[]").contains("and 95 more");
    assertThat(report.lines()).hasSizeLessThan(15);
  }

  /** Each lost change may have taken effect at any time, or never. */
  @Test
  void manyLostChangesAreDecidedQuickly() {
    for (int i = 0; i < 300; i++) {
      unknown(i % 3 == 0 ? new Delete() : new Write("lost " + i), 10L * i);
      put("v" + i, 10L * i + 5, 10L * i, 10L * i + 1);
    }
    for (int i = 0; i < 50; i++) {
      getNothing(3_000 + 10L * i, 3_001 + 10L * i);
      put("w" + i, 3_005 + 10L * i, 3_002 + 10L * i, 3_003 + 10L * i);
    }
    Bound small = new Bound(Bound.DEFAULT.time(), 20_000);
    assertThat(RegisterChecker.check(Map.of("k", history), small).isClean()).isTrue();
    get("v7", 75, 5_000, 5_001);
    assertThat(RegisterChecker.check(Map.of("k", history), small).violations()).hasSize(1);
  }
}
