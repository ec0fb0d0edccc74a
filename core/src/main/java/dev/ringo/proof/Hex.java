package dev.ringo.proof;

import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/** Bytes in lower-case hex, so that the same bytes always have the same text. */
final class Hex {

  private static final Pattern BYTES = Pattern.compile("([0-9a-f]{2})*");
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

  private Hex() {}

  static String of(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  static List<String> of(List<byte[]> hashes) {
    return hashes.stream().map(Hex::of).toList();
  }

  static byte[] bytes(String name, String text) {
    check(name, text, BYTES);
    return HexFormat.of().parseHex(text);
  }

  static byte[] hash(String name, String text) {
    check(name, text, HASH);
    return HexFormat.of().parseHex(text);
  }

  static List<byte[]> hashes(List<String> path) {
    return path.stream().map(text -> hash("path", text)).toList();
  }

  static void check(String name, String text, Pattern pattern) {
    if (text == null || !pattern.matcher(text).matches()) {
      throw new IllegalArgumentException("'" + name + "' is missing or malformed");
    }
  }
}
