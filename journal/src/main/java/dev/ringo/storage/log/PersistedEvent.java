package dev.ringo.storage.log;

import dev.ringo.format.file.EntrySerializer;
import dev.ringo.replication.ReplicaLog.Event;

/** An event of a replica's log, with the file offset of its entries in a journal on disk. */
public final class PersistedEvent implements EntrySerializer.OffsetAware {

  private final Event event;
  private volatile long offset;
  private boolean damaged;

  public PersistedEvent(Event event) {
    this.event = event;
  }

  public Event event() {
    return event;
  }

  /** Returns the file offset of the first entry; undefined for an in-memory journal. */
  public long offset() {
    return offset;
  }

  /** Marks some of the entries as damaged. To be called before other threads see the event. */
  public void markDamaged() {
    damaged = true;
  }

  public boolean isDamaged() {
    return damaged;
  }

  @Override
  public void setFileOffset(long first) {
    offset = first;
  }
}
