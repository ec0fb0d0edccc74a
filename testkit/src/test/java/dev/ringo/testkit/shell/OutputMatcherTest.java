package dev.ringo.testkit.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class OutputMatcherTest {

  private static final String ID = "6B029567EB5DF69A";
  private static final String OTHER_ID = "6B02956775C5D3A7";

  private final OutputMatcher likeness = new OutputMatcher();

  private static boolean isAlike(List<String> printed, List<String> documented) {
    return OutputMatcher.stable(printed, documented).equals(OutputMatcher.stable(documented));
  }

  @Test
  void runSpecificValuesAreIgnored() {
    assertThat(
            isAlike(List.of("[\"ok\",\"" + ID + "\"]"), List.of("[\"ok\",\"" + OTHER_ID + "\"]")))
        .isTrue();
    assertThat(isAlike(List.of("\"puts\":[0,4]"), List.of("\"puts\":[12,7]"))).isTrue();
    assertThat(isAlike(List.of("{\"size\":9}"), List.of("{\"size\":12}"))).isFalse();
  }

  @Test
  void elidedPartsOfALineAreIgnored() {
    List<String> documented = List.of("[{\"replicas\":3,\"left\":3},…]");
    assertThat(isAlike(List.of("[{\"replicas\":3,\"left\":0},{\"replicas\":2}]"), documented))
        .isTrue();
    assertThat(isAlike(List.of("[{\"replicas\":2,\"left\":3},{\"replicas\":2}]"), documented))
        .isFalse();
    assertThat(isAlike(List.of("[{\"replicas\":3,\"left\":3},{"), documented)).isFalse();
  }

  @Test
  void linesAroundThoseThatAreLeftOutAreCompared() {
    List<String> documented = List.of("first", "…", "last");
    assertThat(isAlike(List.of("first", "last"), documented)).isTrue();
    assertThat(isAlike(List.of("first", "second", "third", "last"), documented)).isTrue();
    assertThat(isAlike(List.of("first", "second", "third"), documented)).isFalse();
    assertThat(isAlike(List.of("second", "last"), documented)).isFalse();
    assertThat(isAlike(List.of("first"), documented)).isFalse();
  }

  @Test
  void anExtraLineIsAMismatch() {
    assertThat(isAlike(List.of("first", "second"), List.of("first"))).isFalse();
    assertThat(isAlike(List.of("first"), List.of("first", "second"))).isFalse();
  }

  @Test
  void aChangedEntryIdIsAnError() {
    likeness.learn(List.of(ID), List.of("6B029A0000000001"));
    likeness.learn(List.of(ID), List.of("6B029A0000000001"));
    assertThat(likeness.translate("\"" + ID + "\"")).isEqualTo("\"6B029A0000000001\"");
    assertThatThrownBy(() -> likeness.learn(List.of(ID), List.of("6B029A0000000002")))
        .isInstanceOf(AssertionError.class);
    assertThatThrownBy(() -> likeness.learn(List.of(OTHER_ID), List.of("6B029A0000000001")))
        .isInstanceOf(AssertionError.class);
  }
}
