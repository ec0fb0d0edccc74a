package dev.ringo.replica;

import akka.persistence.typed.EventAdapter;
import akka.persistence.typed.EventSeq;
import akka.serialization.jackson.JacksonMigration;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.JsonNode;
import dev.ringo.replica.memory.Promises.Fact;
import dev.ringo.replica.memory.Promises.Gone;
import dev.ringo.replica.memory.Promises.Made;
import dev.ringo.replica.memory.Promises.Reserved;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import dev.ringo.rpc.ControlMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * A ledger event or snapshot in the legacy encoding: CBOR, with a Java class name as its manifest.
 * Existing data directories contain such records; {@link LedgerSerializer} writes all new ones.
 */
final class LegacyLedgerRecord implements ControlMessage {

  /** Maps the legacy manifests, which {@code reference.conf} lists, to this class. */
  public static final class Migration extends JacksonMigration {

    @Override
    public int currentVersion() {
      return 2;
    }

    @Override
    public String transformClassName(int fromVersion, String className) {
      return LegacyLedgerRecord.class.getName();
    }

    @Override
    public JsonNode transform(int fromVersion, JsonNode json) {
      return json;
    }
  }

  /** Converts legacy events during recovery. */
  static final class Adapter extends EventAdapter<Fact, Object> {

    @Override
    public Object toJournal(Fact event) {
      return event;
    }

    @Override
    public String manifest(Fact event) {
      return "";
    }

    @Override
    public EventSeq<Fact> fromJournal(Object stored, String manifest) {
      return EventSeq.single(
          stored instanceof LegacyLedgerRecord legacy ? event(legacy.json) : (Fact) stored);
    }
  }

  private final JsonNode json;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  LegacyLedgerRecord(JsonNode json) {
    this.json = json;
  }

  PromiseLedger.Facts toSnapshot() {
    return new PromiseLedger.Facts(
        events("reserved", Reserved.class), events("made", Made.class), events("gone", Gone.class));
  }

  private <T> List<T> events(String field, Class<T> type) {
    List<T> events = new ArrayList<>();
    json.required(field).forEach(element -> events.add(type.cast(event(element))));
    return events;
  }

  private static Fact event(JsonNode json) {
    ChunkId chunk = new ChunkId(position(json.required("chunk")));
    if (json.has("epoch")) {
      return new Reserved(chunk, epoch(json.required("epoch")));
    }
    ReplicaId replica = replica(json.required("replica"));
    return json.has("promised")
        ? new Gone(chunk, replica, epoch(json.required("promised")))
        : new Made(chunk, replica);
  }

  private static ReplicaId replica(JsonNode json) {
    return new ReplicaId(
        new NodeId(position(json.required("node"))), number(json, "store"), number(json, "copy"));
  }

  private static Epoch epoch(JsonNode json) {
    return new Epoch(number(json, "number"), number(json, "claimant"));
  }

  private static RingPosition position(JsonNode id) {
    JsonNode position = id.required("position");
    return new RingPosition(number(position, "high"), number(position, "low"));
  }

  private static long number(JsonNode json, String field) {
    return json.required(field).longValue();
  }
}
