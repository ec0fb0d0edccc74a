package dev.ringo.journal;

import akka.actor.ActorSystem;
import akka.persistence.PersistentRepr;
import akka.persistence.journal.Tagged;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import dev.ringo.format.file.EntrySerializer;
import dev.ringo.format.file.Serialized;
import dev.ringo.format.file.Trailer;
import java.io.NotSerializableException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import scala.jdk.javaapi.OptionConverters;

/** The conversion of Akka's events and snapshots to their stored form and back. */
final class EventConverter {

  private final Serialization serialization;

  EventConverter(ActorSystem system) {
    serialization = SerializationExtension.get(system);
  }

  /**
   * Converts an event; {@code following} is the number of later events in the same atomic write.
   */
  Committer.Event encode(PersistentRepr event, int following) throws NotSerializableException {
    Object payload = event.payload() instanceof Tagged tagged ? tagged.payload() : event.payload();
    List<byte[]> entries = List.of();
    Serialized rest;
    if (serialization.findSerializerFor(payload) instanceof EntrySerializer splitting) {
      EntrySerializer.Parts parts = splitting.split(payload);
      entries = parts.entries();
      rest = serialize(payload, parts.rest());
    } else {
      rest = serialize(payload);
    }
    Optional<Object> metadata = OptionConverters.toJava(event.metadata());
    Trailer trailer =
        new Trailer(
            event.sequenceNr(),
            event.timestamp() == 0 ? System.currentTimeMillis() : event.timestamp(),
            entries.stream().mapToInt(entry -> entry.length).sum(),
            following,
            event.writerUuid(),
            event.manifest(),
            metadata.isPresent() ? Optional.of(serialize(metadata.get())) : Optional.empty(),
            rest);
    return new Committer.Event(
        entries,
        trailer,
        payload instanceof EntrySerializer.OffsetAware offsetAware
            ? Optional.of(offsetAware)
            : Optional.empty());
  }

  Serialized serialize(Object object) throws NotSerializableException {
    return serialize(object, serialization.serialize(object).get());
  }

  /** Combines bytes of an object, or none, with the serializer and manifest that can read them. */
  Serialized serialize(Object object, byte[] bytes) throws NotSerializableException {
    Serializer serializer = serialization.findSerializerFor(object);
    return new Serialized(
        serializer.identifier(), Serializers.manifestFor(serializer, object), bytes);
  }

  /** Returns the parts of a snapshot; empty if it is written as a whole. */
  Optional<Iterator<byte[]>> parts(Object snapshot) throws NotSerializableException {
    return serialization.findSerializerFor(snapshot) instanceof PartSerializer splitting
        ? splitting.parts(snapshot)
        : Optional.empty();
  }

  Object join(Serialized stored, Iterator<byte[]> parts) {
    Serializer serializer = serialization.serializerByIdentity().apply(stored.serializer());
    return ((PartSerializer) serializer).join(parts, stored.manifest());
  }

  Object read(Serialized stored) {
    return serialization.deserialize(stored.bytes(), stored.serializer(), stored.manifest()).get();
  }

  PersistentRepr read(
      String persistenceId, Trailer trailer, EntrySerializer.StoredEntries entries) {
    Serialized stored = trailer.event();
    Object payload =
        serialization.serializerByIdentity().apply(stored.serializer())
                instanceof EntrySerializer joining
            ? joining.join(entries, stored.bytes(), stored.manifest())
            : read(stored);
    PersistentRepr event =
        PersistentRepr.apply(
                payload,
                trailer.sequenceNumber(),
                persistenceId,
                trailer.adapterManifest(),
                false,
                akka.actor.ActorRef.noSender(),
                trailer.writer())
            .withTimestamp(trailer.timestamp());
    return trailer.metadata().map(some -> event.withMetadata(read(some))).orElse(event);
  }
}
