package dev.ringo.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.IdempotencyKey;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

final class DeduplicationWindowTest {

  private static EntryId id(long seconds, long random) {
    return new EntryId(seconds << 32 | random);
  }

  private static IdempotencyKey key(String text) {
    return IdempotencyKey.of(text.getBytes(StandardCharsets.UTF_8));
  }

  /** A known entry never counts as new, whatever the clocks of the writers say. */
  @Property
  void anEntryThatWasAddedIsKnownOrForgottenButNeverNew(
      @ForAll @Size(max = 40) List<@IntRange(max = 9) Integer> seconds,
      @ForAll @IntRange(min = 1, max = 20) int window) {
    DeduplicationWindow known =
        new DeduplicationWindow(new DeduplicationWindow.Limits(window, 1, 1), 0);
    Set<EntryId> added = new HashSet<>();
    for (int i = 0; i < seconds.size(); i++) {
      EntryId id = id(seconds.get(i) + 1, i);
      if (known.indexOf(id, 7) == DeduplicationWindow.NEW) {
        known.add(id, 7, i + 1);
        added.add(id);
        assertThat(known.indexOf(id, 7)).isEqualTo(i + 1);
      }
    }
    assertThat(added).allMatch(id -> known.indexOf(id, 7) != DeduplicationWindow.NEW);
    assertThat(known.indexOf(id(known.horizonSeconds() + 1, 1_000), 7))
        .isEqualTo(DeduplicationWindow.NEW);
  }

  /** Found by seed 11816 of the simulation. */
  @Test
  void entriesFarBeforeSkippedVersionsAreForgotten() {
    DeduplicationWindow known =
        new DeduplicationWindow(new DeduplicationWindow.Limits(10, 1, 1), 0);
    known.add(id(1, 1), 7, 3);
    known.add(id(2, 2), 7, 4);
    known.add(id(3, 3), 7, (1L << 32) + 3);
    assertThat(known.indexOf(id(1, 1), 7)).isEqualTo(DeduplicationWindow.FORGOTTEN);
    assertThat(known.indexOf(id(2, 2), 7)).isEqualTo(4);
  }

  @Test
  void theHorizonThatATakeoverFoundIsKept() {
    DeduplicationWindow known =
        new DeduplicationWindow(new DeduplicationWindow.Limits(10, 1, 1), 50);
    assertThat(known.indexOf(id(50, 1), 7)).isEqualTo(DeduplicationWindow.FORGOTTEN);
    assertThat(known.indexOf(id(51, 1), 7)).isEqualTo(DeduplicationWindow.NEW);
  }

  @Test
  void anIdempotencyKeyMapsToItsFirstEntryUntilItExpires() {
    DeduplicationWindow known =
        new DeduplicationWindow(new DeduplicationWindow.Limits(10, 10, 600), 0);
    known.addKey(key("a"), new DeduplicationWindow.Known(id(1, 1), 7, 1), 1_000);
    known.addKey(key("a"), new DeduplicationWindow.Known(id(2, 2), 7, 2), 1_001);
    assertThat(known.withKey(key("a"), 7, 1_600))
        .contains(new DeduplicationWindow.Known(id(1, 1), 7, 1));
    assertThat(known.withKey(key("a"), 7, 1_601)).isEmpty();
    assertThat(known.withKey(key("b"), 7, 1_000)).isEmpty();
  }

  @Test
  void anExpiredKeyFreesCapacity() {
    DeduplicationWindow known =
        new DeduplicationWindow(new DeduplicationWindow.Limits(10, 2, 600), 0);
    known.addKey(key("a"), new DeduplicationWindow.Known(id(1, 1), 7, 1), 1_000);
    known.addKey(key("b"), new DeduplicationWindow.Known(id(1, 2), 7, 2), 1_300);
    assertThat(known.hasCapacityForKey(0, 1_600)).isFalse();
    assertThat(known.hasCapacityForKey(0, 1_601)).isTrue();
    assertThat(known.withKey(key("b"), 7, 1_601)).isPresent();
  }

  @Test
  void keysThatComeTooFastAreSlowedDownButNeverStopped() {
    int max = 60_000;
    DeduplicationWindow known =
        new DeduplicationWindow(new DeduplicationWindow.Limits(10, max, 600), 0);
    for (int second = 0; second < 2_000; second++) {
      int taken = 0;
      while (taken < 1_000 && known.hasCapacityForKey(0, second)) {
        IdempotencyKey key = new IdempotencyKey(second * 1_000L + taken, 1);
        known.addKey(key, new DeduplicationWindow.Known(id(1, 1), 7, 1), second);
        taken++;
      }
      assertThat(taken).isGreaterThan(10);
      assertThat(known.keys(second)).isLessThanOrEqualTo(max);
    }
  }

  /** Only the id tells the entry's age, by a clock that may have stepped. */
  @Test
  void aKeyFromBeforeATakeoverCountsForItsTimeUnlessTheCapacityIsNeeded() {
    DeduplicationWindow known =
        new DeduplicationWindow(new DeduplicationWindow.Limits(10, 2, 600), 0);
    known.addKey(key("a"), new DeduplicationWindow.Known(id(1, 1), 7, 1), 1_000, -200);
    known.addKey(key("b"), new DeduplicationWindow.Known(id(1, 2), 7, 2), 1_000, 900);
    assertThat(known.withKey(key("a"), 7, 1_600)).isPresent();
    assertThat(known.hasCapacityForKey(0, 1_000)).isTrue();
    assertThat(known.withKey(key("a"), 7, 1_000)).isEmpty();
    known.addKey(key("c"), new DeduplicationWindow.Known(id(1, 3), 7, 3), 1_000);
    assertThat(known.hasCapacityForKey(0, 1_500)).isFalse();
    assertThat(known.withKey(key("b"), 7, 1_500)).isPresent();
    assertThat(known.hasCapacityForKey(0, 1_501)).isTrue();
  }

  @Test
  void possibleDuplicatesOfUnreadableEntriesAreNotTreatedAsNew() {
    DeduplicationWindow known =
        new DeduplicationWindow(new DeduplicationWindow.Limits(10, 10, 600), 50);
    known.add(id(60, 1), 7, 1);
    known.addKey(key("a"), new DeduplicationWindow.Known(id(60, 1), 7, 1), 1_000);
    assertThat(known.knowsKeys(1_000)).isTrue();
    known.markIncomplete(1_060, 1_000);
    assertThat(known.indexOf(id(60, 1), 7)).isEqualTo(1);
    assertThat(known.indexOf(id(60, 2), 7)).isEqualTo(DeduplicationWindow.FORGOTTEN);
    assertThat(known.indexOf(id(1_060, 2), 7)).isEqualTo(DeduplicationWindow.FORGOTTEN);
    assertThat(known.indexOf(id(1_061, 2), 7)).isEqualTo(DeduplicationWindow.NEW);
    assertThat(known.horizonSeconds()).isEqualTo(1_060);
    assertThat(known.withKey(key("a"), 7, 1_600)).isPresent();
    assertThat(known.knowsKeys(1_600)).isFalse();
    assertThat(known.knowsKeys(1_601)).isTrue();
  }

  @Test
  void anIdThatAnotherEntryHasIsTaken() {
    DeduplicationWindow known =
        new DeduplicationWindow(new DeduplicationWindow.Limits(10, 10, 10), 0);
    known.add(id(5, 1), -3, Integer.MAX_VALUE);
    assertThat(known.indexOf(id(5, 1), -3)).isEqualTo(Integer.MAX_VALUE);
    assertThat(known.indexOf(id(5, 1), 3)).isEqualTo(DeduplicationWindow.TAKEN);
    assertThat(known.indexOf(id(5, 2), 3)).isEqualTo(DeduplicationWindow.NEW);
  }
}
