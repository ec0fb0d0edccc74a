package dev.ringo.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.DomainName;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class KeyCacheTest {

  private static final DomainName DOMAIN = DomainName.of("d");

  private static byte[] key(int number) {
    return ("k" + number).getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void itKnowsWhichChunksDoNotContainAKey() {
    KeyCache cache = new KeyCache(10);
    cache.put(DOMAIN, key(1), new KeyCache.Locations(5, new long[] {1, 3}));
    KeyCache.Locations known = cache.find(DOMAIN, key(1)).orElseThrow();
    assertThat(known.isAbsentFrom(0)).isTrue();
    assertThat(known.isAbsentFrom(1)).isFalse();
    assertThat(known.isAbsentFrom(3)).isFalse();
    assertThat(known.isAbsentFrom(4)).isTrue();
    assertThat(known.isAbsentFrom(5)).isFalse();
    assertThat(cache.find(DOMAIN, key(2))).isEmpty();
    assertThat(cache.find(DomainName.of("e"), key(1))).isEmpty();
  }

  @Test
  void itEvictsTheLeastRecentlyUsedKey() {
    KeyCache cache = new KeyCache(2);
    cache.put(DOMAIN, key(1), new KeyCache.Locations(1, new long[0]));
    cache.put(DOMAIN, key(2), new KeyCache.Locations(1, new long[0]));
    assertThat(cache.find(DOMAIN, key(1))).isPresent();
    cache.put(DOMAIN, key(3), new KeyCache.Locations(1, new long[0]));
    assertThat(cache.find(DOMAIN, key(2))).isEmpty();
    assertThat(cache.find(DOMAIN, key(1))).isPresent();
  }
}
