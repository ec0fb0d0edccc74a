package dev.ringo.node.server.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Suggestions for unknown keys of settings. */
final class SimilarKeys {

  private static final int MAX_EDIT_DISTANCE = 2;

  private SimilarKeys() {}

  static Optional<String> closest(String key, Config settings) {
    int tolerated = 1 + key.length() / 6;
    String name = key.substring(key.lastIndexOf('.') + 1);
    return settings.entrySet().stream()
        .map(entry -> entry.getKey())
        .filter(known -> known.startsWith("ringo.") || known.startsWith("akka."))
        .filter(known -> known.endsWith("." + name) || distance(key, known) <= tolerated)
        .min(nearestTo(key));
  }

  /** Returns the key of a setting whose names are spelt almost like these. */
  static Optional<String> corrected(List<String> names, Config settings) {
    List<String> corrected = new ArrayList<>();
    ConfigValue value = settings.root();
    for (String name : names) {
      if (!(value instanceof ConfigObject group)) {
        return Optional.empty();
      }
      Optional<String> nearest =
          group.keySet().stream().filter(known -> isSpellingOf(name, known)).min(nearestTo(name));
      nearest.ifPresent(corrected::add);
      value = nearest.map(group::get).orElse(null);
    }
    return value == null || value instanceof ConfigObject
        ? Optional.empty()
        : Optional.of(ConfigUtil.joinPath(corrected));
  }

  static boolean isSpellingOf(String name, String known) {
    return distance(name, known) <= Math.min(MAX_EDIT_DISTANCE, known.length() / 2);
  }

  private static Comparator<String> nearestTo(String text) {
    return Comparator.comparingInt((String other) -> distance(text, other))
        .thenComparing(Comparator.naturalOrder());
  }

  /** Returns the Levenshtein distance of two texts. */
  static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j < row.length; j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j < row.length; j++) {
        int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}
