package dev.ringo.node.bulk;

import java.io.IOException;
import java.util.Optional;

/** The entries of a domain or table, read through a gateway. */
public interface EntrySource extends AutoCloseable {

  /** Returns the next entry, or empty at the end. */
  Optional<Entry> next() throws IOException;

  /** Returns the position after the last entry that was returned. */
  DomainPosition position();

  @Override
  void close() throws IOException;
}
