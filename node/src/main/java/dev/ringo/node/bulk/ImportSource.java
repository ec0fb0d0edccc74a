package dev.ringo.node.bulk;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.Json;
import dev.ringo.node.cli.Progress;
import dev.ringo.node.cli.remote.Reply;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** The items of an import, in the same order on every run. */
abstract class ImportSource implements Closeable {

  private long items;
  private String last = "";

  /** Digest of all items read so far. */
  private String digest = "";

  /** Digest of all items but the last one. */
  private String before = "";

  private Optional<Item> newest = Optional.empty();
  private Optional<Item> again = Optional.empty();

  abstract Optional<Item> read() throws IOException;

  /** Returns the next item, or empty at the end. */
  final Optional<Item> next() throws IOException {
    Optional<Item> item = again.isPresent() ? again : read();
    again = Optional.empty();
    if (item.isPresent()) {
      items++;
      newest = item;
      last = item.get().name();
      before = digest;
      digest = item.get().digest(digest);
    }
    return item;
  }

  /** Returns the position after the last item, for {@link #resume}. */
  final Map<String, Object> position() {
    return Json.object("read", items, "last", last, "before", before, "digest", digest);
  }

  /** Skips the items before a position. Returns false if they have changed. */
  final boolean resume(Map<?, ?> position) throws IOException {
    try {
      for (long left = Reply.number(position, "read"); left > 0 && next().isPresent(); left--) {
        // The item is stored already.
      }
    } catch (CommandFailure wrongNow) {
      return false;
    }
    if (digest.equals(position.get("digest"))) {
      return true;
    }
    boolean isOfText = newest.filter(item -> item.file().isEmpty()).isPresent();
    if (!isOfText || !before.equals(position.get("before"))) {
      return false;
    }
    // The line was being written when it was read.
    System.err.println(
        "ringo import: " + last + " has changed: it is stored again, and the earlier entry stays");
    again = newest;
    items--;
    digest = before;
    return true;
  }

  /** Returns the format and the options that determine the items of the source. */
  abstract String format();

  abstract Progress.Unit unit();

  abstract long done();

  /** Returns the size of the source, or 0 if it is unknown. */
  abstract long total() throws IOException;
}
