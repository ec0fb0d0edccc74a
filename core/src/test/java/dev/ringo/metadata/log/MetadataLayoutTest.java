package dev.ringo.metadata.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.CodecTag;
import dev.ringo.metadata.image.MetadataRecord;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The records, snapshots and messages of the metadata log are encoded from their declarations, so
 * those must stay.
 */
final class MetadataLayoutTest {
  private final Set<Type> visited = new HashSet<>();
  private final Set<String> layout = new TreeSet<>();

  @Test
  void theLayoutIsTheRecordedOne() throws IOException {
    List.of(
            MetadataRecord.class,
            MetadataEntry.class,
            MetadataSnapshot.Contents.class,
            MetadataSnapshot.Head.class,
            Envelope.class)
        .forEach(this::visit);
    Path actual = Files.write(Path.of("target/metadata-layout.txt"), layout);

    assertThat(layout)
        .as("see %s, and 'Changing a format' in docs/internals/formats.md", actual)
        .containsExactlyElementsOf(
            Files.readAllLines(Path.of("src/test/resources/metadata-layout.txt")));
  }

  private void visit(Type type) {
    if (type instanceof ParameterizedType generic) {
      Stream.of(generic.getActualTypeArguments()).forEach(this::visit);
    } else if (type instanceof Class<?> plain && visited.add(plain)) {
      describe(plain);
    }
  }

  private void describe(Class<?> type) {
    if (type.isSealed() && type.isInterface()) {
      Stream.of(type.getPermittedSubclasses()).forEach(this::visit);
    } else if (type.isEnum()) {
      Stream.of(type.getFields())
          .filter(Field::isEnumConstant)
          .forEach(it -> layout.add(nameOf(type) + "." + it.getName() + tagOf(it)));
    } else if (type.isRecord()) {
      List<RecordComponent> components = List.of(type.getRecordComponents());
      layout.add(
          nameOf(type)
              + tagOf(type)
              + " "
              + components.stream()
                  .map(it -> nameOf(it.getGenericType()) + " " + it.getName())
                  .toList());
      components.forEach(it -> visit(it.getGenericType()));
    }
  }

  private static String nameOf(Type type) {
    return type.getTypeName().replaceAll("[a-z]+\\.", "");
  }

  private static String tagOf(AnnotatedElement element) {
    return Optional.ofNullable(element.getAnnotation(CodecTag.class))
        .map(tag -> " = " + tag.value())
        .orElse("");
  }
}
