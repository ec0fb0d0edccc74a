package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import dev.ringo.format.EntryScan;
import dev.ringo.format.ExternalValue;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Copies;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.replication.ReplicaLog.Event;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The large values that one copy still needs. An append waits until the node has pulled the files
 * with the values of its entries. For one thread at a time.
 */
final class MissingValues {

  private static final Logger LOG = LoggerFactory.getLogger(MissingValues.class);

  /** Largest number of values that are pulled for one copy at the same time. */
  private static final int AT_ONCE = 16;

  /** Time after which an unfinished pull is requested again, as the request may be lost. */
  private static final Duration AGAIN = Duration.ofSeconds(10);

  private static final Duration FIRST_PAUSE = AGAIN;
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

  private final ChunkId chunk;
  private final Optional<LocalValues> values;
  private final ActorRef<ValueHost.Pulled> onPulled;

  /** The names of the requested values, with the times of the requests. */
  private final Map<String, Long> pulling = new HashMap<>();

  /** Time without pulls after the disk had no room; null if the disk has room. */
  private Duration pause;

  private long fullSince;

  /** The newest append, which waits for the values; null if none waits. */
  private Replica.Append waiting;

  /**
   * @param values empty if this node has no disk, so that it takes no entry with a large value
   */
  MissingValues(ChunkId chunk, Optional<LocalValues> values, ActorRef<ValueHost.Pulled> onPulled) {
    this.chunk = chunk;
    this.values = values;
    this.onPulled = onPulled;
  }

  /** Whether an append lacks values. Requests them; {@link #pulled} returns the append later. */
  boolean areMissingFor(Replica.Append append, Event event, Copies copies) {
    List<ExternalValue> missing = missingIn(event);
    if (missing.isEmpty()) {
      waiting = null;
      return false;
    }
    if (values.isEmpty() && waiting == null) {
      LOG.error(
          "{} has large values, which require a disk, and this node has none: its replica"
            + " will lag", chunk);
    }
    waiting = append;
    if (haveNoRoom()) {
      return true;
    }
    long now = System.nanoTime();
    List<NodeId> nodes = copies.members().stream().map(ReplicaId::node).toList();
    for (ExternalValue value : missing) {
      Long since = pulling.get(value.name());
      if (values.isPresent() && (since == null || now - since > AGAIN.toNanos())) {
        pulling.put(value.name(), now);
        values
            .get()
            .host()
            .tell(new ValueHost.Pull(chunk, List.of(), value, nodes, false, onPulled));
      }
    }
    return true;
  }

  /** Whether the disk had no room lately, so that nothing is pulled for a while. */
  boolean haveNoRoom() {
    return pause != null && System.nanoTime() - fullSince < pause.toNanos();
  }

  private List<ExternalValue> missingIn(Event event) {
    List<ExternalValue> missing = new ArrayList<>();
    if (event instanceof Appended appended) {
      for (Batch batch : appended.batches()) {
        EntryScan scan = new EntryScan(batch.bytes(), 0);
        while (missing.size() < AT_ONCE && scan.next()) {
          scan.externalValue().filter(value -> !isHere(value)).ifPresent(missing::add);
        }
      }
    }
    return missing;
  }

  private boolean isHere(ExternalValue value) {
    return values.isPresent() && values.get().files().holds(chunk, value);
  }

  private static Duration longer(Duration pause) {
    Duration twice = pause.multipliedBy(2);
    return twice.compareTo(LONGEST_PAUSE) < 0 ? twice : LONGEST_PAUSE;
  }

  /** Notes the end of a pull. Returns the waiting append if it has all its values now. */
  Optional<Replica.Append> pulled(ValueHost.Pulled pulled) {
    pulling.remove(pulled.name());
    if (pulled.outcome() == ValueHost.Outcome.NO_ROOM && !haveNoRoom()) {
      fullSince = System.nanoTime();
      pause = pause == null ? FIRST_PAUSE : longer(pause);
    } else if (pulled.outcome() == ValueHost.Outcome.WHOLE) {
      pause = null;
    }
    if (pulled.outcome() != ValueHost.Outcome.WHOLE) {
      // The owner resends the append, and this requests the value again.
      waiting = null;
    }
    if (!pulling.isEmpty() || waiting == null) {
      return Optional.empty();
    }
    Optional<Replica.Append> ready = Optional.of(waiting);
    waiting = null;
    return ready;
  }
}
