package dev.ringo.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class CatalogViewTest {

  private static final DomainName NAME = DomainName.of("letters");
  private static final DomainName SECOND = NAME.successor();

  private final CatalogView view = new CatalogView();

  private static CatalogEntry entry(DomainName name, long chunks) {
    return new CatalogEntry(name, 2, false, false, 7, chunks, false);
  }

  @Test
  void aDeletedNameIsFreeAndStaleEntriesAreNotListed() {
    view.learn(entry(NAME, 3));
    assertThat(view.current(NAME)).isEqualTo(NAME);

    view.delete(NAME);
    assertThat(view.current(NAME)).isEqualTo(SECOND);
    assertThat(view.learn(entry(NAME, 4))).isFalse();
    assertThat(view.page(Optional.empty(), 10)).isEmpty();
    assertThat(view.chunks()).isEmpty();

    assertThat(view.learn(entry(SECOND, 1))).isTrue();
    assertThat(view.page(Optional.empty(), 10)).containsExactly(entry(SECOND, 1));
    assertThat(view.page(Optional.of(NAME), 10)).isEmpty();
    assertThat(view.find(NAME)).isEmpty();

    view.delete(SECOND);
    assertThat(view.current(NAME)).isEqualTo(SECOND.successor());
    assertThat(view.current(NAME).deletions()).isEqualTo(2);
  }

  @Test
  void aSuccessorReplacesItsPredecessorWithoutMarkingItDeleted() {
    view.learn(entry(SECOND, 2));
    view.learn(entry(NAME, 5));
    assertThat(view.page(Optional.empty(), 10)).containsExactly(entry(SECOND, 2));
    assertThat(view.chunks()).hasSize(2);
    assertThat(view.isDeleted(NAME)).isFalse();
  }

  @Test
  void aTableThatTwoPartsOfAClusterCreatedHasThePartitionsOfOneCreation() {
    CatalogEntry few = CatalogEntry.of(ChunkInfo.ofTable(NAME, 0, 2, 4), 4);
    view.learn(CatalogEntry.of(ChunkInfo.ofTable(NAME, 0, 2, 16), 16));
    view.learn(few);
    assertThat(view.find(NAME)).contains(few);
    assertThat(view.findByChunk(few.chunk(3))).contains(few);
    assertThat(view.chunks()).hasSize(4);
  }

  @Test
  void aDeletionLeavesNothingOfADomainThatAnotherThreadIsAdding() throws Exception {
    ExecutorService other = Executors.newSingleThreadExecutor();
    try {
      Future<?> learned = other.submit(() -> view.learn(entry(NAME, 50_000)));
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .pollInterval(Duration.ofMillis(1))
          .until(() -> view.find(NAME).isPresent());
      view.delete(NAME);
      learned.get(1, TimeUnit.MINUTES);
      assertThat(view.page(Optional.empty(), 10)).isEmpty();
      assertThat(view.chunks()).isEmpty();
    } finally {
      other.shutdownNow();
    }
  }

  /**
   * Every request resolves the name, even for a table that has been re-created hourly for years.
   */
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aNameIsFoundImmediatelyAfterAnyNumberOfDeletions() {
    DomainName last = new DomainName("letters\0#20000");
    view.learn(entry(SECOND, 1));
    view.deleteUpTo(last);
    for (int i = 0; i < 20_000; i++) {
      assertThat(view.current(NAME)).isEqualTo(last);
    }
    assertThat(view.isDeleted(SECOND)).isTrue();
    assertThat(view.find(SECOND)).isEmpty();
    assertThat(view.current(last)).isEqualTo(last);
  }

  @Test
  void theVisibleNameIsUnchangedByDeletions() {
    DomainName name = NAME;
    for (int i = 0; i < 12; i++) {
      assertThat(name.deletions()).isEqualTo(i);
      assertThat(name.baseName()).isEqualTo(NAME);
      assertThat(name).hasToString("letters");
      name = name.successor();
    }
    assertThat(new DomainName("x\0#0").deletions()).isZero();
    assertThat(new DomainName("\0#1").baseName().latin1()).isEqualTo("\0#1");
  }
}
