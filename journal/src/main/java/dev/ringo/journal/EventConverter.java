package dev.ringo.journal;

import dev.ringo.format.file.EntrySerializer;
import dev.ringo.format.file.Serialized;
import dev.ringo.format.file.Trailer;
import akka.actor.ActorSystem;
import akka.persistence.PersistentRepr;
import akka.persistence.journal.Tagged;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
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

  /** Converts an event, which {@code following} others of the same write follow. */
  Committer.Event written(PersistentRepr event, int following) throws NotSerializableException {
    Object payload = event.payload() instanceof Tagged tagged ? tagged.payload() : event.payload();
    List<byte[]> entries = List.of();
    Serialized rest;
    if (serialization.findSerializerFor(payload) instanceof EntrySerializer splitting) {
      EntrySerializer.Parts parts = splitting.split(payload);
      entries = parts.entries();
      rest = serialized(payload, parts.rest());
    } else {
      rest = serialized(payload);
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
            metadata.isPresent() ? Optional.of(serialized(metadata.get())) : Optional.empty(),
            rest);
    return new Committer.Event(
        entries,
        trailer,
        payload instanceof EntrySerializer.Placed placed ? Optional.of(placed) : Optional.empty());
  }

  Serialized serialized(Object object) throws NotSerializableException {
    return serialized(object, serialization.serialize(object).get());
  }

  /** Combines bytes of an object, or none, with the serializer and manifest that can read them. */
  Serialized serialized(Object object, byte[] bytes) throws NotSerializableException {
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

  Object join(Serialized form, Iterator<byte[]> parts) {
    Serializer serializer = serialization.serializerByIdentity().apply(form.serializer());
    return ((PartSerializer) serializer).join(parts, form.manifest());
  }

  Object read(Serialized form) {
    return serialization.deserialize(form.bytes(), form.serializer(), form.manifest()).get();
  }

  PersistentRepr read(
      String persistenceId, Trailer trailer, EntrySerializer.StoredEntries entries) {
    Serialized form = trailer.event();
    Object payload =
        serialization.serializerByIdentity().apply(form.serializer())
                instanceof EntrySerializer joining
            ? joining.join(entries, form.bytes(), form.manifest())
            : read(form);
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
