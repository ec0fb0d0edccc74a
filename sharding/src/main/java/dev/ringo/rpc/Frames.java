package dev.ringo.rpc;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.serialization.ByteBufferSerializer;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.SerializerWithStringManifest;
import akka.serialization.Serializers;
import dev.ringo.format.ByteArrays;
import io.netty.buffer.ByteBuf;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The format of a message and its receiver on a connection:
 *
 * <pre>
 * length of the rest (4 bytes) | manifest (1) | length of the path (2) | path | message
 * </pre>
 *
 * <p>A message of another kind than {@link DataMessage} has the manifest 0, and is written as
 *
 * <pre>
 * Akka's id of its serializer (4 bytes) | length of the manifest (2) | manifest | message
 * </pre>
 */
final class Frames {

  private static final int LENGTH_BYTES = 4;
  private static final int FIXED_BYTES = 3;
  private static final char OTHER = 0;

  private final Serialization serialization;
  private final ActorReferences references;
  private final SerializerWithStringManifest data;

  /** A message and its receiver, ready to be written. */
  record Outgoing(char manifest, byte[] path, List<byte[]> content) {
    int size() {
      return LENGTH_BYTES + FIXED_BYTES + path.length + ByteArrays.length(content);
    }

    ByteBuf writeTo(ByteBuf out) {
      out.writeInt(size() - LENGTH_BYTES)
          .writeByte(manifest)
          .writeShort(path.length)
          .writeBytes(path);
      content.forEach(out::writeBytes);
      return out;
    }
  }

  Frames(ExtendedActorSystem system) {
    this.serialization = SerializationExtension.get(system);
    this.references = new ActorReferences(system);
    this.data = (SerializerWithStringManifest) serializerOf(DataMessage.class);
  }

  private Serializer serializerOf(Class<?> messages) {
    try {
      return serialization.serializerFor(messages);
    } catch (NotSerializableException e) {
      throw new IllegalStateException(e);
    }
  }

  Outgoing write(ActorRef<?> to, Object message) {
    byte[] path = references.pathOf(to);
    return message instanceof DataMessage
        ? new Outgoing(
            data.manifest(message).charAt(0), path, ((GatheringSerializer) data).toParts(message))
        : new Outgoing(OTHER, path, List.of(other(message)));
  }

  private byte[] other(Object message) {
    Serializer other = serialization.findSerializerFor(message);
    byte[] manifest = Serializers.manifestFor(other, message).getBytes(StandardCharsets.UTF_8);
    byte[] content = other.toBinary(message);
    return ByteBuffer.allocate(Integer.BYTES + Short.BYTES + manifest.length + content.length)
        .putInt(other.identifier())
        .putShort((short) manifest.length)
        .put(manifest)
        .put(content)
        .array();
  }

  private Object readOther(ByteBuffer frame) {
    int identifier = frame.getInt();
    String manifest = text(frame);
    return serialization.deserialize(take(frame, frame.remaining()), identifier, manifest).get();
  }

  private static String text(ByteBuffer frame) {
    return new String(take(frame, frame.getShort()), StandardCharsets.UTF_8);
  }

  private static byte[] take(ByteBuffer frame, int length) {
    byte[] bytes = new byte[length];
    frame.get(bytes);
    return bytes;
  }

  /** Sends the message of a frame, given without its length field, to its receiver. */
  void deliver(ByteBuffer frame) throws NotSerializableException {
    char manifest = (char) frame.get();
    String path = text(frame);
    Object message =
        manifest == OTHER
            ? readOther(frame)
            : ((ByteBufferSerializer) data).fromBinary(frame, String.valueOf(manifest));
    references.referenceOf(path).tell(message);
  }
}
