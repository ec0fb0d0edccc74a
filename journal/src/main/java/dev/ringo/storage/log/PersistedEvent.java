package dev.ringo.storage.log;

import dev.ringo.format.file.EntrySerializer;
import dev.ringo.replication.ReplicaLog.Event;

/** An event of a replica's log, with the place of its entries in a journal on disk. */
public final class PersistedEvent implements EntrySerializer.Placed {

  private final Event event;
  private volatile long place;
  private boolean damaged;

  public PersistedEvent(Event event) {
    this.event = event;
  }

  public Event event() {
    return event;
  }

  /** Returns the place of the first entry; without meaning for a journal in memory. */
  public long place() {
    return place;
  }

  /** Marks some of the entries as damaged. To be called before other threads see the event. */
  public void foundDamaged() {
    damaged = true;
  }

  public boolean isDamaged() {
    return damaged;
  }

  @Override
  public void placedAt(long first) {
    place = first;
  }
}
