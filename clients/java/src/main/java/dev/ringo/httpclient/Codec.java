package dev.ringo.httpclient;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.Function;

/** Converts keys or values to and from bytes. Equal keys must encode to equal bytes. */
public interface Codec<T> {

  byte[] encode(T value);

  T decode(byte[] bytes);

  static <T> Codec<T> of(Function<T, byte[]> encode, Function<byte[], T> decode) {
    return new Codec<>() {
      @Override
      public byte[] encode(T value) {
        return encode.apply(value);
      }

      @Override
      public T decode(byte[] bytes) {
        return decode.apply(bytes);
      }
    };
  }

  static Codec<byte[]> bytes() {
    return of(Function.identity(), Function.identity());
  }

  static Codec<String> utf8() {
    return of(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));
  }
}
