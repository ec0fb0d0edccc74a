package dev.ringo.format.codec;

import dev.ringo.format.CodecTag;
import java.lang.reflect.AnnotatedElement;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Maps the variants of an enum or a sealed interface to their {@link CodecTag}s and back.
 *
 * @param <V> an enum constant, or the class of a subtype
 */
final class TagTable<V> {

  private static final int MAX_TAG = 0xff;

  private final Class<?> type;
  private final IdentityHashMap<V, Integer> tags = new IdentityHashMap<>();
  private final Map<Integer, V> variants = new HashMap<>();

  private TagTable(Class<?> type) {
    this.type = type;
  }

  static TagTable<Object> ofEnum(Class<?> type) {
    TagTable<Object> table = new TagTable<>(type);
    for (Object constant : type.getEnumConstants()) {
      try {
        table.add(constant, type.getField(((Enum<?>) constant).name()));
      } catch (NoSuchFieldException e) {
        throw new IllegalStateException(e);
      }
    }
    return table;
  }

  static TagTable<Class<?>> ofSealed(Class<?> type) {
    TagTable<Class<?>> table = new TagTable<>(type);
    leavesOf(type).forEach(subtype -> table.add(subtype, subtype));
    return table;
  }

  /** Returns the records that implement a sealed interface, directly or through further ones. */
  static Stream<Class<?>> leavesOf(Class<?> type) {
    return type.isInterface() && type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(TagTable::leavesOf)
        : Stream.of(type);
  }

  private void add(V variant, AnnotatedElement declaration) {
    CodecTag annotation = declaration.getAnnotation(CodecTag.class);
    if (annotation == null) {
      throw invalid(variant + " has no @CodecTag");
    }
    int tag = annotation.value();
    if (tag < 0 || tag > MAX_TAG) {
      throw invalid("tag %d of %s is not between 0 and %d".formatted(tag, variant, MAX_TAG));
    }
    V other = variants.put(tag, variant);
    if (other != null) {
      throw invalid("duplicate tag %d on %s and %s".formatted(tag, other, variant));
    }
    tags.put(variant, tag);
  }

  void write(WireWriter out, V variant) {
    out.int8(tags.get(variant));
  }

  V read(WireReader in) {
    int tag = in.int8() & MAX_TAG;
    V variant = variants.get(tag);
    if (variant == null) {
      throw invalid("unknown tag " + tag + "; the data is corrupt or in another format");
    }
    return variant;
  }

  private IllegalArgumentException invalid(String problem) {
    return new IllegalArgumentException(type.getName() + ": " + problem);
  }
}
