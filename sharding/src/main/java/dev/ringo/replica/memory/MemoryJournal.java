package dev.ringo.replica.memory;

import akka.dispatch.Futures;
import akka.persistence.AtomicWrite;
import akka.persistence.PersistentRepr;
import akka.persistence.journal.japi.AsyncWriteJournal;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The journal that keeps the events of a node's replicas in its {@link NodeMemory}. Akka's own
 * in-memory journal needs quadratic time to delete a replica's events, and blocks all other
 * replicas meanwhile.
 */
public final class MemoryJournal extends AsyncWriteJournal {

  public static final String ID = "ringo.memory-journal";

  /** The plugin of replicas that take no snapshots. */
  public static final String NO_SNAPSHOTS = "akka.persistence.no-snapshot-store";

  private final NodeMemory memory = NodeMemory.get(context().system());

  /** Returns an empty list, which means that no event was refused. */
  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    for (AtomicWrite write : writes) {
      CollectionConverters.asJava(write.payload())
          .forEach(memory.eventsOf(write.persistenceId())::add);
    }
    return Futures.successful(List.of());
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    memory.eventsOf(persistenceId).deleteUpTo(toSequenceNr);
    return Futures.successful(null);
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replay) {
    memory.eventsOf(persistenceId).between(fromSequenceNr, toSequenceNr, max).forEach(replay);
    return Futures.successful(null);
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    return Futures.successful(memory.eventsOf(persistenceId).highest());
  }
}
