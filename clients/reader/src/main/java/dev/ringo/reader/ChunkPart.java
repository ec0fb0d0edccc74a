package dev.ringo.reader;

import dev.ringo.format.TimeSpan;
import dev.ringo.format.file.IndexHeader;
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
 * @param nodes directories of nodes, which may have replicas
 * @param domain the internal name of the domain, as Latin-1
 * @param isLast whether no node had a later chunk
 */
record ChunkPart(List<String> nodes, String domain, long number, boolean isLast) implements Part {

  /** Whether the chunk may have entries in a time range, according to its index. */
  boolean mayHave(TimeSpan range) {
    for (Path replica : files().replicasOf(new DomainName(domain), number)) {
      try {
        Optional<TimeSpan> known = IndexHeader.timeSpanOf(replica);
        if (known.isPresent()) {
          return known.get().since() < range.until() && range.since() < known.get().until();
        }
      } catch (IOException e) {
        // Try another replica's index, or fall back to scanning the entries.
      }
    }
    return true;
  }

  /** Returns the following chunk, if a node has it by now. */
  Optional<ChunkPart> next() {
    return files().replicasOf(new DomainName(domain), number + 1).isEmpty()
        ? Optional.empty()
        : Optional.of(new ChunkPart(nodes, domain, number + 1, true));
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
