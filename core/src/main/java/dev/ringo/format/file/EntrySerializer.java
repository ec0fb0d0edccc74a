package dev.ringo.format.file;

import java.util.List;

/**
 * An Akka serializer for events that contain entries in Ringo's format. {@code FileJournal} stores
 * these entries unchanged, so that other readers of Ringo's files can read them.
 */
public interface EntrySerializer {

  /** An event in parts: its entries as complete frames, and the rest. */
  record Parts(List<byte[]> entries, byte[] rest) {}

  /** The entries as stored in the file {@code data}, from {@code offset} on. */
  record StoredEntries(long offset, byte[] bytes, boolean damaged) {}

  /** An event that receives the file offset of its entries in the file {@code data}. */
  interface OffsetAware {

    /**
     * Receives the offset before the write is acknowledged, on a thread other than the writer's.
     */
    void setFileOffset(long offset);
  }

  Parts split(Object event);

  /** Combines the parts of an event. The manifest is the one that this serializer gave to it. */
  Object join(StoredEntries entries, byte[] rest, String manifest);
}
