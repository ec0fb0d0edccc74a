package dev.ringo.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.retention.PruningRule.Candidate;
import dev.ringo.retention.PruningRule.Dataset;
import dev.ringo.retention.PruningRule.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PruningRuleTest {

  private record Facts(boolean deleted, Set<String> covered) implements PruningRule.Evidence {
    @Override
    public boolean wasDeleted(Dataset dataset) {
      return deleted;
    }

    @Override
    public boolean isCovered(Dataset domain, Set<String> objects) {
      return covered.containsAll(objects);
    }
  }

  private static final Facts NONE = new Facts(false, Set.of());
  private static final Facts DELETED = new Facts(true, Set.of());

  private static Candidate domain(String... objects) {
    return new Candidate(true, "", List.of(new Dataset("d", Kind.DOMAIN, Set.of(objects))));
  }

  private static Candidate table(Kind kind, String recoveries, String object) {
    return new Candidate(true, recoveries, List.of(new Dataset("t", kind, Set.of(object))));
  }

  /** Returns + for each backup that {@code --keep 1} retains, and - for the others. */
  private static String prune(Facts facts, Candidate... newestFirst) {
    PruningRule rule = new PruningRule(1);
    return Stream.of(newestFirst)
        .map(backup -> rule.decide(backup, facts).isRetained() ? "+" : "-")
        .collect(Collectors.joining());
  }

  @Test
  void onlyTheLastBackupOfLostDataStays() {
    assertThat(prune(NONE, domain(), domain(), domain("a", "b"), domain("a"))).isEqualTo("+-+-");
  }

  @Test
  void deletedOrCoveredDataNeedsNoBackup() {
    assertThat(prune(DELETED, domain(), domain("a"))).isEqualTo("+-");
    assertThat(prune(new Facts(false, Set.of("a")), domain("x"), domain("a"), domain("a", "b")))
        .isEqualTo("+-+");
  }

  @Test
  void anotherClustersBackupIsNeitherRemovedNorCountedNorReliedOn() {
    Candidate foreign = new Candidate(false, "", domain("a").datasets());
    assertThat(prune(DELETED, foreign, domain(), foreign, domain())).isEqualTo("+++-");
    assertThat(prune(NONE, domain(), foreign, domain("a"))).isEqualTo("+++");
  }

  @Test
  void aPartialSnapshotReplacesOnlyPartialOnesSinceTheLastRecovery() {
    Candidate newest = table(Kind.STALE_TABLE, "", "c");
    Candidate partial = table(Kind.STALE_TABLE, "", "b");
    Facts readAgain = new Facts(false, Set.of("a", "b"));
    assertThat(prune(readAgain, newest, partial, table(Kind.TABLE, "", "a"))).isEqualTo("+-+");
    assertThat(prune(NONE, table(Kind.STALE_TABLE, "n", "b"), partial)).isEqualTo("++");
  }

  @Test
  void theLastSnapshotBeforeARecoveryStays() {
    Candidate before = table(Kind.TABLE, "", "b");
    Candidate carried = table(Kind.STALE_TABLE, "n", "b");
    assertThat(prune(NONE, carried, carried, before, table(Kind.TABLE, "", "a"))).isEqualTo("+-+-");
    assertThat(prune(NONE, table(Kind.TABLE, "n", "c"), carried, before)).isEqualTo("+-+");
  }
}
