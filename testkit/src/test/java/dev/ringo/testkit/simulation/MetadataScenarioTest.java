package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class MetadataScenarioTest {

  private static Stream<String> failures(long seeds, Consumer<MetadataNode> powerCut) {
    return LongStream.rangeClosed(1, seeds)
        .boxed()
        .flatMap(
            seed ->
                MetadataScenario.run(seed, powerCut, Trace.off())
                    .map(it -> "seed " + seed + ": " + it)
                    .stream());
  }

  @Test
  void theLogHasOneHistoryAndAMajorityServes() {
    assertOneHistory(20);
  }

  @Test
  @Tag("nightly")
  void theLogHasOneHistoryAndAMajorityServesInManyWorlds() {
    assertOneHistory(100);
  }

  private static void assertOneHistory(int seeds) {
    assertThat(failures(seeds, MetadataNode::crash)).isEmpty();
  }

  @Test
  void aMemberThatIsTooFarBehindToCompareDoesNotFloodTheLeader() {
    assertThat(MetadataScenario.run(1569, MetadataNode::crash, Trace.off())).isEmpty();
  }

  @Test
  void noCopyOfADirectoryOverrulesOrDisplacesAnIntactMember() {
    assertCopiesYield(12);
  }

  @Test
  @Tag("nightly")
  void noCopyOverrulesOrDisplacesAnIntactMemberInManyWorlds() {
    assertCopiesYield(32);
  }

  private static void assertCopiesYield(int seeds) {
    for (long seed = 1; seed <= seeds; seed++) {
      assertThat(CopyScenario.run(seed, Trace.off())).as("seed %d", seed).isEmpty();
    }
  }

  @Test
  @Tag("nightly")
  void aVoterThatForgetsItsLastWritesIsCaught() {
    // An intact copy of the log would reveal the lost votes, and prevent the fork.
    Consumer<MetadataNode> lyingDisk =
        node ->
            List.of(node.votes, node.committed)
                .forEach(
                    file ->
                        node.overwrite(
                            file,
                            file.read().stream().limit(node.replacedFrames(file) + 1L).toList()));
    assertThat(
            failures(200, lyingDisk)
                .filter(it -> it.contains("one history") || it.contains("one leader"))
                .findAny())
        .isPresent();
  }

  @Test
  void theSameSeedGivesTheSameSteps() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    MetadataScenario.run(7, MetadataNode::crash, Trace.to(first::add));
    MetadataScenario.run(7, MetadataNode::crash, Trace.to(second::add));
    assertThat(first).hasSizeGreaterThan(100).isEqualTo(second);
  }
}
