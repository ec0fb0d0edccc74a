package dev.ringo.testkit.chaos;

import dev.ringo.model.FetchResult.Absent;
import dev.ringo.model.FetchResult.Present;
import dev.ringo.model.UpdateResult;
import dev.ringo.model.UpdateResult.UnknownUpdate;
import dev.ringo.model.UpdateResult.Updated;
import dev.ringo.model.WriteResult;
import dev.ringo.model.WriteResult.Conflict;
import dev.ringo.model.WriteResult.UnknownWrite;
import dev.ringo.model.WriteResult.Written;
import dev.ringo.testkit.harness.RecordingTable;
import java.util.concurrent.ThreadLocalRandom;

/** A client that reads and changes one key of a table with all operations. Not thread-safe. */
final class TableUser {

  enum Outcome {
    READ,
    CHANGED,
    REFUSED,
    UNKNOWN,
    NOT_DONE
  }

  private final String name;
  private final String key;
  private long number;

  /** The last version that a reply showed, or 0 for no value. */
  private long version;

  /**
   * Creates a user.
   *
   * @param name a unique name, with which the user's values begin
   */
  TableUser(String name, String key) {
    this.name = name;
    this.key = key;
  }

  Outcome next(RecordingTable table) {
    String value = name + "/" + number++;
    int choice = ThreadLocalRandom.current().nextInt(100);
    if (choice < 40) {
      return read(table);
    } else if (choice < 55) {
      return written(table.put(key, value), true);
    } else if (choice < 62) {
      return written(table.delete(key), false);
    } else if (choice < 72) {
      return written(table.putIfAbsent(key, value), true);
    } else if (choice < 85) {
      return updated(table.update(key, value));
    } else if (version == 0) {
      return read(table);
    }
    return choice < 96
        ? written(table.compareAndSet(key, version, value), true)
        : written(table.compareAndDelete(key, version), false);
  }

  Outcome read(RecordingTable table) {
    var found = table.fetch(key);
    if (found instanceof Present<String> present) {
      version = present.version();
      return Outcome.READ;
    }
    version = 0;
    return found instanceof Absent ? Outcome.READ : Outcome.NOT_DONE;
  }

  private Outcome written(WriteResult result, boolean leavesValue) {
    if (result instanceof Written written) {
      version = leavesValue ? written.version() : 0;
      return Outcome.CHANGED;
    } else if (result instanceof Conflict conflict) {
      version = conflict.version();
      return Outcome.REFUSED;
    }
    return result instanceof UnknownWrite ? Outcome.UNKNOWN : Outcome.NOT_DONE;
  }

  private Outcome updated(UpdateResult<String> result) {
    if (result instanceof Updated<String> updated) {
      version = updated.version();
      return Outcome.CHANGED;
    }
    return result instanceof UnknownUpdate ? Outcome.UNKNOWN : Outcome.NOT_DONE;
  }
}
