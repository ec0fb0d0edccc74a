package dev.ringo.reader;

import dev.ringo.format.TimeSpan;
import dev.ringo.format.file.IndexHead;
import dev.ringo.ring.DomainName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A chunk.
 *
 * @param nodes directories of nodes, which may have copies
 * @param domain the name under which the domain is kept, a character for each byte
 * @param isLast whether no node had a later chunk
 */
record ChunkPart(List<String> nodes, String domain, long number, boolean isLast) implements Part {

  /** Whether there may be entries of a time, as far as an index says. */
  boolean mayHave(TimeSpan wanted) {
    for (Path copy : files().copiesOf(new DomainName(domain), number)) {
      try {
        Optional<TimeSpan> known = IndexHead.secondsOf(copy);
        if (known.isPresent()) {
          return known.get().since() < wanted.until() && wanted.since() < known.get().until();
        }
      } catch (IOException e) {
        // Another copy may have an index, and otherwise the entries say it.
      }
    }
    return true;
  }

  private NodeFiles files() {
    return new NodeFiles(nodes.stream().map(Path::of).toList());
  }

  @Override
  public Stream<Entry> entries(Consumer<String> missing) {
    try {
      return EntryStreams.of(new ChunkEntries(files(), this, new DomainName(domain), missing));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
