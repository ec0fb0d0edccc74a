package dev.ringo.format.file;

import java.util.List;

/**
 * An Akka serializer for events that contain entries in Ringo's format. {@link FileJournal} stores
 * these entries unchanged, so that other readers of Ringo's files can read them.
 */
public interface EntrySerializer {

  /** An event in parts: its entries as whole frames, and the rest. */
  record Parts(List<byte[]> entries, byte[] rest) {}

  /** The entries as stored in the file {@code data}, from {@code place} on. */
  record StoredEntries(long place, byte[] bytes, boolean damaged) {}

  /** An event that receives the place of its entries in the file {@code data}. */
  interface Placed {

    /** Receives the place before the write is acknowledged, on another thread than the writer's. */
    void placedAt(long place);
  }

  Parts split(Object event);

  /** Combines the parts of an event. The manifest is the one that this serializer gave to it. */
  Object join(StoredEntries entries, byte[] rest, String manifest);
}
