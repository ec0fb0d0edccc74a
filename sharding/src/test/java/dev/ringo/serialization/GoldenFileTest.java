package dev.ringo.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ExtendedActorSystem;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import com.typesafe.config.ConfigFactory;
import dev.ringo.format.file.EntrySerializer;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.rpc.DataMessage;
import dev.ringo.storage.log.PersistedEvent;
import dev.ringo.storage.log.ReplicaEventSerializer;
import dev.ringo.storage.log.TableSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks replica events, snapshots and data messages against the files in {@code golden/}. A
 * failure means that a format has changed: see "Changing a format" in {@code
 * docs/internals/formats.md}.
 */
final class GoldenFileTest {

  @AutoClose("shutdownTestKit")
  private static final ActorTestKit TESTKIT =
      ActorTestKit.create("golden", ConfigFactory.parseString("akka.actor.provider = local"));

  private static final DataSerializer WIRE =
      new DataSerializer((ExtendedActorSystem) TESTKIT.system().classicSystem());
  private static final ReplicaEventSerializer DISK = new ReplicaEventSerializer();
  private static final Map<String, Object> WIRE_SAMPLES =
      GoldenSamples.wire(TESTKIT.system().deadLetters());
  private static final Map<String, Object> DISK_SAMPLES = GoldenSamples.disk();

  /** A line of a golden file without the sample name. */
  private record Encoded(int serializer, String manifest, List<byte[]> parts) {

    static Encoded parse(String line) {
      String[] fields = line.split(" ", -1);
      return new Encoded(
          Integer.parseInt(fields[0]),
          fields[1],
          Stream.of(fields).skip(2).map(HexFormat.of()::parseHex).toList());
    }

    String line() {
      List<String> hex = parts.stream().map(HexFormat.of()::formatHex).toList();
      return serializer + " " + manifest + " " + String.join(" ", hex);
    }
  }

  @TestFactory
  Stream<DynamicTest> theDiskFormatIsUnchanged() throws IOException {
    return compare("disk.txt", DISK_SAMPLES);
  }

  @TestFactory
  Stream<DynamicTest> theWireFormatIsUnchanged() throws IOException {
    return compare("wire.txt", WIRE_SAMPLES);
  }

  private static Stream<DynamicTest> compare(String file, Map<String, Object> samples)
      throws IOException {
    Map<String, String> golden = new LinkedHashMap<>();
    try (InputStream in = GoldenFileTest.class.getResourceAsStream("/golden/" + file)) {
      new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split(" ", 2))
          .forEach(fields -> golden.put(fields[0], fields[1]));
    }
    assertThat(golden.keySet()).isSubsetOf(samples.keySet());
    return DynamicTest.stream(
        samples.keySet().stream(),
        name -> name,
        name -> {
          assertThat(encode(samples.get(name)).line())
              .as("%s: %s", file, name)
              .isEqualTo(golden.get(name));
          assertThat(decode(Encoded.parse(golden.get(name))))
              .hasSameClassAs(samples.get(name))
              .usingRecursiveComparison()
              .withEqualsForType((a, b) -> a.path().equals(b.path()), ActorRef.class)
              .isEqualTo(samples.get(name));
        });
  }

  private static Encoded encode(Object sample) {
    if (sample instanceof DataMessage) {
      return new Encoded(WIRE.identifier(), WIRE.manifest(sample), List.of(WIRE.toBinary(sample)));
    }
    List<byte[]> parts = new ArrayList<>();
    if (sample instanceof ReplicaLog.Event event) {
      PersistedEvent persisted = new PersistedEvent(event);
      EntrySerializer.Parts split = DISK.split(persisted);
      parts.add(split.rest());
      parts.addAll(split.entries());
      return new Encoded(DISK.identifier(), DISK.manifest(persisted), parts);
    }
    DISK.parts(sample)
        .ifPresentOrElse(
            all -> all.forEachRemaining(parts::add), () -> parts.add(DISK.toBinary(sample)));
    return new Encoded(DISK.identifier(), DISK.manifest(sample), parts);
  }

  private static Object decode(Encoded encoded) {
    String manifest = encoded.manifest();
    byte[] first = encoded.parts().get(0);
    if (encoded.serializer() == WIRE.identifier()) {
      return WIRE.fromBinary(first, manifest);
    }
    return switch (manifest) {
      case "sealed" -> DISK.fromBinary(first, manifest);
      case "table" -> DISK.join(encoded.parts().iterator(), manifest);
      default -> {
        ByteArrayOutputStream entries = new ByteArrayOutputStream();
        encoded.parts().stream().skip(1).forEach(entries::writeBytes);
        var stored = new EntrySerializer.StoredEntries(0, entries.toByteArray(), false);
        yield ((PersistedEvent) DISK.join(stored, first, manifest)).event();
      }
    };
  }

  @Test
  void everyManifestFitsIntoTheTransportsOneByte() {
    assertThat(DataSerializer.TYPES.keySet()).allMatch(name -> name.matches("[a-zA-Z]"));
  }

  @Test
  void anUnknownManifestIsRejected() {
    List<byte[]> parts = List.of(new byte[64]);
    assertThatThrownBy(() -> decode(new Encoded(DISK.identifier(), "future", parts)))
        .hasMessageEndingWith("manifest: future");
    assertThatThrownBy(() -> DISK.fromBinary(parts.get(0), "future"))
        .hasMessageEndingWith("manifest: future");
    assertThatThrownBy(() -> DISK.join(parts.iterator(), "future"))
        .hasMessageEndingWith("manifest: future");
    assertThatThrownBy(() -> WIRE.fromBinary(parts.get(0), "future"))
        .hasMessageEndingWith("future");
  }

  @Test
  void everyTypeAndEveryTagHasASample() throws ReflectiveOperationException {
    Set<Object> required = new HashSet<>(DataSerializer.TYPES.values());
    required.addAll(List.of(ReplicaLog.Event.class.getPermittedSubclasses()));
    var bindings =
        ConfigFactory.defaultReference().getObject("akka.actor.serialization-bindings").unwrapped();
    for (Map.Entry<String, Object> binding : bindings.entrySet()) {
      if (binding.getValue().equals("ringo-replica-event")) {
        required.add(Class.forName(binding.getKey()));
      }
    }
    assertThat(required.remove(PersistedEvent.class)).as("the event wrapper is bound").isTrue();
    Set<Object> sampled = new HashSet<>();
    for (Object value : allValues()) {
      if (value instanceof Enum<?> constant) {
        sampled.add(constant);
        required.addAll(Arrays.asList(constant.getDeclaringClass().getEnumConstants()));
      } else if (value instanceof Record) {
        sampled.add(value.getClass());
        for (RecordComponent component : value.getClass().getRecordComponents()) {
          if (component.getType().isSealed()) {
            required.addAll(List.of(component.getType().getPermittedSubclasses()));
          }
        }
      }
    }
    assertThat(sampled).containsAll(required);
  }

  @Test
  void componentsOfTheSameTypeKeepTheirOrder() throws ReflectiveOperationException {
    Set<String> pairs = new HashSet<>();
    Set<String> distinguished = new HashSet<>();
    for (Object value : allValues().stream().filter(Record.class::isInstance).toList()) {
      RecordComponent[] declared = value.getClass().getRecordComponents();
      List<Object> actual = components(value);
      for (int i = 0; i < declared.length; i++) {
        for (int j = 0; j < i; j++) {
          if (declared[i].getType().equals(declared[j].getType())) {
            assertThat(actual)
                .as("%s in ComponentOrder", value.getClass())
                .containsExactlyElementsOf(ComponentOrder.expected(value));
            String pair = value.getClass() + ": " + declared[j] + ", " + declared[i];
            pairs.add(pair);
            if (!Objects.deepEquals(actual.get(i), actual.get(j))) {
              distinguished.add(pair);
            }
          }
        }
      }
    }
    assertThat(distinguished).as("components that differ in some sample").containsAll(pairs);
  }

  /** Returns all samples and the values nested in them. */
  private static List<Object> allValues() throws ReflectiveOperationException {
    List<Object> values = new ArrayList<>(DISK_SAMPLES.values());
    values.addAll(WIRE_SAMPLES.values());
    for (int i = 0; i < values.size(); i++) {
      Object value = values.get(i);
      if (value instanceof List<?> list) {
        values.addAll(list);
      } else if (value instanceof Object[] array) {
        values.addAll(Arrays.asList(array));
      } else if (value instanceof Optional<?> optional) {
        optional.ifPresent(values::add);
      } else if (value instanceof Record && !(value instanceof TableSnapshot)) {
        // A table snapshot is written through its accessors, so its bytes reveal any reordering.
        values.addAll(components(value));
      }
    }
    return values;
  }

  private static List<Object> components(Object value) throws ReflectiveOperationException {
    List<Object> components = new ArrayList<>();
    for (RecordComponent component : value.getClass().getRecordComponents()) {
      components.add(component.getAccessor().invoke(value));
    }
    return components;
  }
}
