package dev.ringo.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.IdempotencyKey;
import dev.ringo.replication.DeduplicationWindow.Known;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

final class IdempotencyKeyIndexTest {

  private static final int KEYS = 60;

  /** The first halves of some keys are equal, so that their chains are long. */
  private static IdempotencyKey key(int number) {
    return new IdempotencyKey(number / 3 - 10, number);
  }

  /** Each step adds a key, or removes the oldest ones. */
  @Property
  void itKnowsTheKeysThatWereNotRemoved(
      @ForAll @Size(max = 300) List<@IntRange(min = -9, max = KEYS - 1) Integer> steps) {
    IdempotencyKeyIndex keys = new IdempotencyKeyIndex();
    Deque<Map.Entry<IdempotencyKey, Known>> expected = new ArrayDeque<>();
    for (int i = 0; i < steps.size(); i++) {
      int step = steps.get(i);
      if (step >= 0) {
        Known entry = new Known(new EntryId(-i), -step, Integer.MAX_VALUE - i);
        keys.add(key(step), entry, i, i - 10);
        expected.addLast(Map.entry(key(step), entry));
      }
      for (int left = step; left < 0 && !expected.isEmpty(); left++) {
        keys.removeOldest();
        expected.removeFirst();
      }
      assertThat(keys.size()).isEqualTo(expected.size());
    }
    Map<IdempotencyKey, Known> newest = new HashMap<>();
    expected.forEach(added -> newest.put(added.getKey(), added.getValue()));
    for (int number = 0; number < KEYS; number++) {
      assertThat(keys.find(key(number), -number).orElse(null)).isEqualTo(newest.get(key(number)));
    }
  }
}
