package dev.ringo.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

final class OpenIndexTest {

  private static final int ENTRIES = 50_000;

  private final Random random = new Random(1);
  private final OpenIndex index = new OpenIndex();
  private final Map<Integer, List<Integer>> slotsByHash = new HashMap<>();

  /** Adds entries, one in ten of them without a key. Some hashes belong to many entries. */
  private void fill() {
    for (int slot = 0; slot < ENTRIES; slot++) {
      if (random.nextInt(10) == 0) {
        index.add(slot * 100L);
      } else {
        int hash = random.nextInt() >>> random.nextInt(32);
        index.add(slot * 100L, true, hash, 0, false);
        slotsByHash.computeIfAbsent(hash, none -> new ArrayList<>()).add(slot);
      }
    }
  }

  private static List<Integer> walk(OpenIndex walked, int hash, int from, int upTo) {
    List<Integer> slots = new ArrayList<>();
    IntSupplier walk = walked.walk(hash, from, upTo);
    for (int slot = walk.getAsInt(); slot != LogIndex.NONE; slot = walk.getAsInt()) {
      slots.add(slot);
    }
    return slots;
  }

  @Test
  void itFindsAllEntriesOfAHashBetweenAnyTwoSlots() {
    fill();
    slotsByHash.forEach(
        (hash, slots) -> {
          assertThat(walk(index, hash, 0, ENTRIES - 1)).isEqualTo(slots);
          int from = random.nextInt(ENTRIES);
          int upTo = random.nextInt(ENTRIES);
          assertThat(walk(index, hash, from, upTo))
              .isEqualTo(slots.stream().filter(slot -> slot >= from && slot <= upTo).toList());
        });
    for (int slot = 0; slot < ENTRIES; slot++) {
      assertThat(index.offset(slot)).isEqualTo(slot * 100L);
    }
  }

  @Test
  void theFirstEntriesAreAnIndexOfTheirOwn() {
    fill();
    int count = 9_999;
    OpenIndex first = index.first(count);
    first.add(7, true, 7, 0, false);
    assertThat(first.size()).isEqualTo(count + 1);
    assertThat(walk(first, 7, count, count)).containsExactly(count);
    slotsByHash.forEach(
        (hash, slots) ->
            assertThat(walk(first, hash, 0, count - 1))
                .isEqualTo(slots.stream().filter(slot -> slot < count).toList()));
  }
}
