package dev.ringo.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.lookup.ChunkAssignment;
import dev.ringo.lookup.ChunkSet;
import dev.ringo.lookup.Coverage;
import dev.ringo.lookup.CoverageCache;
import dev.ringo.lookup.IndexScan;
import dev.ringo.lookup.NodeHits;
import dev.ringo.lookup.ValuePage;
import dev.ringo.lookup.ValueSearch;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.ring.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class LookupWorldTest {

  private static final long SEEDS = 300;
  private static final String COMPLETE = "a get is complete or says that it is not";

  private interface Assigner {
    ChunkAssignment assign(CoverageCache cache, ChunkSet live, Map<NodeId, Coverage> replies);
  }

  private static Stream<String> failures(LookupWorld.Rule rule) {
    return LongStream.rangeClosed(1, SEEDS)
        .mapToObj(seed -> LookupWorld.run(seed, rule, Trace.off()).map(text -> seed + ": " + text))
        .flatMap(Optional::stream);
  }

  private static void assertCaught(String invariant, LookupWorld.Rule broken) {
    assertThat(failures(broken).filter(text -> text.contains(invariant)).findFirst()).isPresent();
  }

  private static LookupWorld.Rule assigning(Assigner assigner) {
    return new LookupWorld.Rule() {
      @Override
      public CoverageCache newCache() {
        return new CoverageCache() {
          @Override
          public synchronized ChunkAssignment assign(ChunkSet live, Map<NodeId, Coverage> replies) {
            return assigner.assign(this, live, replies);
          }
        };
      }
    };
  }

  @Test
  void aGetIsCompleteOrSaysThatItIsNot() {
    assertThat(failures(LookupWorld.Rule.PRODUCTION)).isEmpty();
  }

  @Test
  @Tag("nightly")
  void trustingCachedCoveragesInsteadOfThoseOfTheRepliesIsCaught() {
    assertCaught(
        COMPLETE,
        assigning(
            (cache, live, replies) -> {
              Map<NodeId, Coverage> cached = new HashMap<>(replies);
              cached.replaceAll((node, named) -> cache.of(node));
              return new ChunkAssignment(live, cached);
            }));
  }

  @Test
  @Tag("nightly")
  void skippingUncoveredChunksIsCaught() {
    assertCaught(
        COMPLETE,
        assigning(
            (cache, live, replies) ->
                new ChunkAssignment(live, replies) {
                  @Override
                  public ChunkSet uncovered() {
                    return ChunkSet.of(LongStream.empty());
                  }
                }));
  }

  @Test
  @Tag("nightly")
  void takingEveryHitOfEveryReplyIsCaught() {
    assertCaught(
        "stay removed",
        assigning(
            (cache, live, replies) ->
                new ChunkAssignment(live, replies) {
                  @Override
                  public boolean isAssigned(long chunk, NodeId node) {
                    return true;
                  }
                }));
  }

  private static LookupWorld.Rule doubting(BiPredicate<ValuePage<?>, Mode> isDoubtful) {
    return new LookupWorld.Rule() {
      @Override
      public boolean mayBeIncomplete(ValuePage<LookupWorld.LogEntry> page, Mode mode) {
        return isDoubtful.test(page, mode);
      }
    };
  }

  @Test
  @Tag("nightly")
  void trustingWhateverValueIsFoundIsCaught() {
    for (Mode trusting : Mode.values()) {
      assertCaught(
          COMPLETE,
          doubting(
              (page, mode) ->
                  page.mayBeIncomplete(mode) && (mode != trusting || page.values().isEmpty())));
    }
  }

  @Test
  @Tag("nightly")
  void refusingAnAnswerThatNoTailCanChangeIsCaught() {
    assertCaught("is certain", doubting((page, mode) -> page.mayBeIncomplete(Mode.ALL)));
  }

  @Test
  @Tag("nightly")
  void concealingThatAReplyIsTruncatedIsCaught() {
    assertCaught(
        COMPLETE,
        new LookupWorld.Rule() {
          @Override
          public NodeHits<LookupWorld.LogEntry> scan(
              ValueSearch search, IndexScan.KeyEntries<LookupWorld.LogEntry> entries) {
            return new NodeHits<>(IndexScan.run(search, entries).chunks(), ChunkSet.NONE);
          }
        });
  }

  @Test
  @Tag("nightly")
  void reusingVersionsAfterARestartIsCaught() {
    assertCaught(
        COMPLETE,
        new LookupWorld.Rule() {
          @Override
          public long versionAfterRestart(long lastVersion) {
            return 1;
          }
        });
  }

  @Test
  @Tag("nightly")
  void keepingAPartlyWrittenIndexIsCaught() {
    assertCaught(
        COMPLETE,
        new LookupWorld.Rule() {
          @Override
          public boolean keepsTornFiles() {
            return true;
          }
        });
  }
}
