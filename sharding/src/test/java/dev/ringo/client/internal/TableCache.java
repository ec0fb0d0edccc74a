package dev.ringo.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.model.TableChange;
import dev.ringo.model.TableChange.Deleted;
import dev.ringo.model.TableChange.Put;
import dev.ringo.model.TableChange.Reset;
import dev.ringo.model.TableCursor;
import java.util.HashMap;
import java.util.Map;

/** The keys and values of a table, kept up to date with its changes. */
final class TableCache {

  private final Map<String, String> values = new HashMap<>();
  private final Map<String, Long> versions = new HashMap<>();
  private TableCursor next = TableCursor.START;
  private int resets;

  synchronized TableCache take(TableChange<String, String> change) {
    if (change instanceof Put<String, String> put) {
      take(put.key(), put.version());
      values.put(put.key(), put.value());
    } else if (change instanceof Deleted<String, String> deleted) {
      take(deleted.key(), deleted.version());
      values.remove(deleted.key());
    } else if (change instanceof Reset<String, String> reset) {
      resets++;
      values.keySet().removeIf(reset.covers());
      versions.keySet().removeIf(reset.covers());
    }
    next = change.next();
    return this;
  }

  private void take(String key, long version) {
    assertThat(version).as(key).isGreaterThan(versions.getOrDefault(key, 0L));
    versions.put(key, version);
  }

  synchronized Map<String, String> values() {
    return Map.copyOf(values);
  }

  synchronized TableCursor next() {
    return next;
  }

  synchronized int resets() {
    return resets;
  }
}
