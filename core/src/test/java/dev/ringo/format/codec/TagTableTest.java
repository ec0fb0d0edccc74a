package dev.ringo.format.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.format.CodecTag;
import org.junit.jupiter.api.Test;

final class TagTableTest {

  enum Color {
    @CodecTag(200)
    RED,
    @CodecTag(0)
    GREEN
  }

  sealed interface Shape permits Circle, Point {}

  @CodecTag(7)
  record Circle(Color color) implements Shape {}

  @CodecTag(0)
  record Point() implements Shape {}

  enum Untagged {
    A
  }

  sealed interface Parent permits UntaggedChild {}

  record UntaggedChild() implements Parent {}

  enum Duplicate {
    @CodecTag(1)
    A,
    @CodecTag(1)
    B
  }

  enum OutOfRange {
    @CodecTag(256)
    A
  }

  @Test
  void tagsDoNotDependOnDeclarationOrder() {
    assertEncoding(new Circle(Color.RED), new byte[] {7, (byte) 200});
    assertEncoding(new Circle(Color.GREEN), new byte[] {7, 0});
    assertEncoding(new Point(), new byte[] {0});
  }

  private static void assertEncoding(Shape shape, byte[] bytes) {
    assertThat(BinaryCodec.of(Shape.class).encode(shape)).isEqualTo(bytes);
    assertThat(BinaryCodec.of(Shape.class).read(bytes)).isEqualTo(shape);
  }

  @Test
  void aTypeWithInvalidTagsHasNoCodec() {
    assertThatThrownBy(() -> BinaryCodec.of(Untagged.class))
        .hasMessageContaining("A has no @CodecTag");
    assertThatThrownBy(() -> BinaryCodec.of(Parent.class))
        .hasMessageContaining("Child has no @CodecTag");
    assertThatThrownBy(() -> BinaryCodec.of(Duplicate.class))
        .hasMessageContaining("tag 1 on A and B");
    assertThatThrownBy(() -> BinaryCodec.of(OutOfRange.class)).hasMessageContaining("tag 256 of A");
  }

  @Test
  void anUnknownTagIsReportedWithItsType() {
    assertThatThrownBy(() -> BinaryCodec.of(Shape.class).read(new byte[] {1}))
        .hasMessageContaining("Shape: unknown tag 1;");
    assertThatThrownBy(() -> BinaryCodec.of(Shape.class).read(new byte[] {7, -1}))
        .hasMessageContaining("Color: unknown tag 255;");
  }
}
