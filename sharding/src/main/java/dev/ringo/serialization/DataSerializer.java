package dev.ringo.serialization;

import static java.util.stream.Collectors.toUnmodifiableMap;

import akka.actor.ExtendedActorSystem;
import akka.serialization.ByteBufferSerializer;
import akka.serialization.SerializerWithStringManifest;
import dev.ringo.copy.Replica;
import dev.ringo.forms.Form;
import dev.ringo.forms.References;
import dev.ringo.forms.WireReader;
import dev.ringo.forms.WireWriter;
import dev.ringo.owner.PutBatch;
import dev.ringo.owner.PutReply;
import dev.ringo.owner.TableWrite;
import dev.ringo.owner.TableWritten;
import dev.ringo.read.CopyReader;
import dev.ringo.read.IdentitiesRequest;
import dev.ringo.read.OwnedReadRequest;
import dev.ringo.read.TablePage;
import dev.ringo.read.TableReadRequest;
import dev.ringo.read.TableScanRequest;
import dev.ringo.read.TableValues;
import dev.ringo.read.TableWatchReply;
import dev.ringo.read.TableWatchRequest;
import dev.ringo.transport.ActorReferences;
import dev.ringo.value.ValueHost;
import dev.ringo.wire.DataMessage;
import java.nio.ByteBuffer;
import java.util.Map;

/**
 * The serializer of data messages. Writes directly into the transport's buffer, and copies entries
 * unchanged. {@link Form} derives the format of a message from its record.
 */
public final class DataSerializer extends SerializerWithStringManifest
    implements ByteBufferSerializer {

  /** The types of messages by their names on the wire. */
  private static final Map<String, Class<? extends DataMessage>> TYPES =
      Map.ofEntries(
          Map.entry("L", Replica.ClaimReply.class),
          Map.entry("a", Replica.Append.class),
          Map.entry("A", Replica.AppendReply.class),
          Map.entry("c", CopyReader.ConfirmEpoch.class),
          Map.entry("C", CopyReader.EpochConfirmed.class),
          Map.entry("r", CopyReader.Read.class),
          Map.entry("R", CopyReader.ReadReply.class),
          Map.entry("f", CopyReader.Fetch.class),
          Map.entry("F", CopyReader.Fetched.class),
          Map.entry("i", IdentitiesRequest.class),
          Map.entry("I", IdentitiesRequest.Identified.class),
          Map.entry("p", PutBatch.class),
          Map.entry("P", PutReply.class),
          Map.entry("w", TableWrite.class),
          Map.entry("W", TableWritten.class),
          Map.entry("n", TableScanRequest.class),
          Map.entry("N", TablePage.class),
          Map.entry("h", TableWatchRequest.class),
          Map.entry("H", TableWatchReply.class),
          Map.entry("x", TableReadRequest.class),
          Map.entry("X", TableValues.class),
          Map.entry("o", OwnedReadRequest.class),
          Map.entry("O", OwnedReadRequest.OwnedValues.class),
          Map.entry("e", OwnedReadRequest.OwnedEntries.class),
          Map.entry("b", ValueHost.ReadBlock.class),
          Map.entry("B", ValueHost.BlockRead.class),
          Map.entry("k", ValueHost.Check.class),
          Map.entry("K", ValueHost.Checked.class),
          Map.entry("v", ValueHost.Pull.class),
          Map.entry("V", ValueHost.Pulled.class));

  private static final Map<Class<?>, String> MANIFESTS =
      TYPES.entrySet().stream().collect(toUnmodifiableMap(Map.Entry::getValue, Map.Entry::getKey));

  /** A buffer for each thread that most messages fit into, so that they are copied only once. */
  private static final ThreadLocal<ByteBuffer> ROOM =
      ThreadLocal.withInitial(() -> ByteBuffer.allocate(16 * 1024));

  private final References references;

  public DataSerializer(ExtendedActorSystem system) {
    this.references = new ActorReferences(system);
  }

  @Override
  public int identifier() {
    return 7464;
  }

  @Override
  public String manifest(Object message) {
    return known(MANIFESTS.get(message.getClass()), message.getClass().getName());
  }

  private static <T> T known(T found, String what) {
    if (found == null) {
      throw new IllegalArgumentException("not a data message: " + what);
    }
    return found;
  }

  @Override
  public byte[] toBinary(Object message) {
    return WireWriter.written(
        buffer -> new WireWriter(buffer, references), out -> write(message, out), ROOM.get());
  }

  @Override
  public void toBinary(Object message, ByteBuffer buffer) {
    write(message, new WireWriter(buffer, references));
  }

  @SuppressWarnings("unchecked")
  private static void write(Object message, WireWriter out) {
    Form.of((Class<Object>) message.getClass()).write(out, message);
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    return fromBinary(ByteBuffer.wrap(bytes), manifest);
  }

  @Override
  public Object fromBinary(ByteBuffer buffer, String manifest) {
    return Form.of(known(TYPES.get(manifest), manifest)).read(new WireReader(buffer, references));
  }
}
