package dev.ringo.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ringo.rpc.ControlMessage;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

final class CodecTest {

  /** A value of an application. */
  record Visit(String page, Instant at, List<Integer> sizes) {}

  /** The same value in a newer version of the application. */
  record NewerVisit(String page, Instant at, List<Integer> sizes, String referrer) {}

  /** A message with the marker interface for Akka's CBOR serializer. */
  record Message(String text, int number) implements ControlMessage {}

  private static final Visit VISIT =
      new Visit("/übersicht", Instant.parse("2026-11-22T06:00:00.123Z"), List.of(1, 2));

  @Property
  boolean validUnicodeRoundTripsAndInvalidTextIsRejected(@ForAll String text) {
    boolean isUnicode = StandardCharsets.UTF_8.newEncoder().canEncode(text);
    try {
      return isUnicode && Codec.utf8().decode(Codec.utf8().encode(text)).equals(text);
    } catch (CodecException e) {
      return !isUnicode;
    }
  }

  @Property
  boolean bytesDecodeOnlyIfTheyRoundTrip(@ForAll byte[] bytes) {
    try {
      return Arrays.equals(Codec.utf8().encode(Codec.utf8().decode(bytes)), bytes);
    } catch (CodecException e) {
      return !Arrays.equals(
          new String(bytes, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8), bytes);
    }
  }

  @Test
  void recordsAreJsonWithTimesAsText() {
    Codec<Visit> codec = Codec.json(Visit.class);
    assertThat(codec.encode(VISIT))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo("{\"at\":\"2026-11-22T06:00:00.123Z\",\"page\":\"/übersicht\",\"sizes\":[1,2]}");
    assertThat(codec.decode(codec.encode(VISIT))).isEqualTo(VISIT);
  }

  @Test
  void anOlderReaderIgnoresWhatANewerWriterAdded() {
    NewerVisit newer = new NewerVisit(VISIT.page(), VISIT.at(), VISIT.sizes(), "/start");
    byte[] bytes = Codec.json(NewerVisit.class).encode(newer);
    assertThat(Codec.json(Visit.class).decode(bytes)).isEqualTo(VISIT);
  }

  @Test
  void equalMapsAreEqualJson() {
    Codec<Object> codec = Codec.json(Object.class);
    Map<String, Integer> one = Map.of("a", 1, "b", 2, "c", 3, "d", 4);
    assertThat(codec.encode(one)).isEqualTo(codec.encode(new TreeMap<>(one)));
  }

  @Test
  void anApplicationsOwnMapperIsUsedAsItIs() {
    Codec<List<Visit>> codec =
        Codec.json(new TypeReference<>() {}, new ObjectMapper().findAndRegisterModules());
    assertThat(codec.decode(codec.encode(List.of(VISIT)))).containsExactly(VISIT);
    assertThat(codec.encode(List.of(VISIT))).asString().contains("\"at\":17");
  }

  @Test
  void invalidJsonIsRejected() {
    Codec<Visit> codec = Codec.json(Visit.class);
    for (String text : List.of("", "null", "[]", "{\"at\":\"never\"}", "{} {}", "{\"page\":")) {
      assertThatThrownBy(() -> codec.decode(text.getBytes(StandardCharsets.UTF_8)))
          .isInstanceOf(CodecException.class)
          .hasMessageContaining(Visit.class.getName());
    }
    assertThatThrownBy(() -> codec.encode(null)).isInstanceOf(CodecException.class);
    assertThatThrownBy(() -> Codec.json(Object.class).encode(new Object()))
        .isInstanceOf(CodecException.class);
  }

  @Test
  void nullIsNeitherTextNorBytes() {
    for (Codec<?> codec : List.of(Codec.utf8(), Codec.bytes())) {
      assertThatThrownBy(() -> codec.encode(null)).isInstanceOf(CodecException.class);
    }
  }

  @Test
  void onlyAkkaSerializableValuesRoundTrip() {
    ActorTestKit testKit = ActorTestKit.create();
    try {
      Codec<Message> codec = Codec.akka(Message.class, testKit.system());
      byte[] bytes = codec.encode(new Message("hello", 7));
      assertThat(codec.decode(bytes)).isEqualTo(new Message("hello", 7));
      Codec<String> texts = Codec.akka(String.class, testKit.system());
      assertThat(texts.decode(texts.encode("hello"))).isEqualTo("hello");

      assertThatThrownBy(() -> texts.decode(bytes)).isInstanceOf(CodecException.class);
      for (int length = 0; length < bytes.length; length++) {
        byte[] part = Arrays.copyOf(bytes, length);
        assertThatThrownBy(() -> codec.decode(part)).isInstanceOf(CodecException.class);
      }
      assertThatThrownBy(() -> codec.encode(null)).isInstanceOf(CodecException.class);
      // The configuration turns off Java serialization.
      assertThatThrownBy(() -> Codec.akka(Object.class, testKit.system()).encode(Optional.class))
          .isInstanceOf(CodecException.class);
    } finally {
      testKit.shutdownTestKit();
    }
  }
}
