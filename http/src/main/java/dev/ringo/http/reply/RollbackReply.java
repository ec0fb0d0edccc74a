package dev.ringo.http.reply;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/**
 * One page of a rollback, or of its dry run.
 *
 * @param keys those that did not read as they did at that time
 * @param next the continuation token; empty on the last page
 * @param warning why the pages may lack some keys
 */
public record RollbackReply(List<Key> keys, Optional<String> next, Optional<String> warning) {

  /** What is done with a key. The last two leave it as it is. */
  public enum Action {
    @JsonProperty("restore")
    RESTORE,
    @JsonProperty("delete")
    DELETE,
    @JsonProperty("lost")
    LOST,
    @JsonProperty("failed")
    FAILED
  }

  /**
   * A key and its outcome.
   *
   * @param path the key, percent-encoded
   * @param size of the restored version, in bytes
   */
  public record Key(
      String key, String path, Action action, Optional<Long> size, Optional<String> message) {}
}
