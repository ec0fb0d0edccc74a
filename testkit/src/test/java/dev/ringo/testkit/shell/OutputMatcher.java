package dev.ringo.testkit.shell;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A comparison of the output in a page with that of a command. It ignores differences between runs:
 * ids, times, ports, positions in logs, versions, and figures of nodes. It learns which id in the
 * page corresponds to which one in this run.
 */
final class OutputMatcher {

  /** Patterns and their replacements, in the order in which they are applied. */
  private static final Map<Pattern, String> VOLATILE = new LinkedHashMap<>();

  static {
    VOLATILE.put(Pattern.compile("(?<=\"disk\":)\\[(\"[\\d.]+[%A-Z]?\",){3}\\d+\\]"), "DISK");
    VOLATILE.put(Pattern.compile("(?<=\":)\\[\\d[\\d.,]*\\]"), "FIGURES");
    VOLATILE.put(Pattern.compile("(?<=\"(left|bytes)\":)\\d+"), "FIGURE");
    VOLATILE.put(Pattern.compile("(?<=\"owner\":)(true|false)"), "IS_OWNER");
    // A new owner uses up a version.
    VOLATILE.put(Pattern.compile("(?<=\"version\":|version )\\d+"), "VERSION");
    VOLATILE.put(Pattern.compile("(?<=^id: )[\\d.]+"), "POSITION");
    VOLATILE.put(
        Pattern.compile("\\b[A-Z][a-z]{2}, \\d\\d [A-Z][a-z]{2} \\d{4} [\\d:]{8} GMT\\b"), "TIME");
    VOLATILE.put(Pattern.compile("\\b\\d{4}/\\d\\d/\\d\\d [\\d:]{8}"), "TIME");
    VOLATILE.put(
        Pattern.compile("(?<=leaving: )\\d+(?= replicas)|(?<=handed over )\\[.*\\]"), "REPLICAS");
    VOLATILE.put(Pattern.compile("\\S+/ringo-acceptance-\\d+"), "LOGS");
    VOLATILE.put(Pattern.compile("\\b\\d+\\.\\d s\\b"), "SPAN");
    VOLATILE.put(Pattern.compile("127\\.0\\.0\\.1:\\d+"), "127.0.0.1:PORT");
    VOLATILE.put(Pattern.compile("\\b[0-9a-f]{32}\\b"), "NODE");
    VOLATILE.put(Pattern.compile("\\b([0-9a-f]{16}|[0-9A-F]{16})\\b"), "ID");
    VOLATILE.put(Pattern.compile("\\b1\\d{9}\\b"), "SECONDS");
    VOLATILE.put(Pattern.compile("\\b[0-9a-f]{8}\\b\\*?"), "REPLICA");
    VOLATILE.put(Pattern.compile("\\b\\d{4}-\\d\\d-\\d\\d[T ][\\d:.]+Z?"), "TIME");
    VOLATILE.put(Pattern.compile("\\b\\d+:\\d+\\b"), "POSITION");
    VOLATILE.put(Pattern.compile("\\b\\d{1,3}(,\\d{3})+\\b"), "BYTES");
    // The last three columns in a row of 'ringo info', or a row of 'ringo ring'.
    VOLATILE.put(Pattern.compile(" \\d+ +\\d+ +no$"), " BYTES EPOCH no");
    // The number of bytes in a row of 'ringo scrub'.
    VOLATILE.put(
        Pattern.compile("(?<=@127\\.0\\.0\\.1 {1,9}\\d{1,4} {1,9}\\d{1,4} {1,9})\\d+"), "BYTES");
    VOLATILE.put(Pattern.compile("(?<= yes ) +\\d.*"), "FIGURES");
    VOLATILE.put(Pattern.compile("(?<=:PORT {1,9})\\d+$"), "PROCESS");
    VOLATILE.put(Pattern.compile(" +"), " ");
  }

  private static final List<Pattern> NAMES =
      List.of(
          Pattern.compile("\\b[0-9a-f]{32}\\b"),
          Pattern.compile("(?<=http://\\S{1,40} {1,40})\\d+$"));

  private static final Pattern ENTRY = Pattern.compile("\\b[0-9A-F]{16}\\b");

  private static final String LEFT_OUT = "…";

  private final Map<String, String> names = new LinkedHashMap<>();

  /** Replaces names in a text of the page by those of this run. */
  String translate(String text) {
    String translated = text;
    for (Map.Entry<String, String> name : names.entrySet()) {
      translated = translated.replace(name.getKey(), name.getValue());
    }
    return translated;
  }

  /**
   * Matches the names in both outputs in their order, up to the first part that the page omits. An
   * id in the page always corresponds to the same one in the run.
   */
  void learn(List<String> documented, List<String> printed) {
    List<String> whole = documented.stream().takeWhile(line -> !line.contains(LEFT_OUT)).toList();
    for (Pattern pattern : NAMES) {
      learn(all(pattern, whole), all(pattern, printed), names::putIfAbsent);
    }
    learn(
        all(ENTRY, whole),
        all(ENTRY, printed),
        (theirs, ours) -> {
          boolean isNew = !names.containsKey(theirs) && !names.containsValue(ours);
          if (!isNew && !ours.equals(names.get(theirs))) {
            throw new AssertionError(
                String.format("%s of the page is %s, and %s", theirs, names.get(theirs), ours));
          }
          names.put(theirs, ours);
        });
  }

  private static void learn(
      List<String> documented, List<String> printed, BiConsumer<String, String> pair) {
    for (int i = 0; i < Math.min(documented.size(), printed.size()); i++) {
      pair.accept(documented.get(i), printed.get(i));
    }
  }

  private static List<String> all(Pattern pattern, List<String> lines) {
    List<String> found = new ArrayList<>();
    for (String line : lines) {
      pattern.matcher(line).results().map(MatchResult::group).forEach(found::add);
    }
    return found;
  }

  /** Returns lines without the parts that differ between runs. */
  static List<String> stable(List<String> lines) {
    return lines.stream().filter(line -> !line.isBlank()).map(OutputMatcher::stable).toList();
  }

  /**
   * Returns lines without the parts that differ between runs or that the page omits, either in a
   * line or as whole lines.
   */
  static List<String> stable(List<String> printed, List<String> documented) {
    List<String> all = stable(printed);
    List<String> shown = stable(documented);
    int cut = shown.indexOf(LEFT_OUT);
    int behind = shown.size() - cut - 1;
    if (cut >= 0 && cut + behind <= all.size()) {
      List<String> shortened = new ArrayList<>(all.subList(0, cut));
      shortened.add(LEFT_OUT);
      shortened.addAll(all.subList(all.size() - behind, all.size()));
      all = shortened;
    }
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      boolean isAlike = i < shown.size() && shortened(shown.get(i)).matcher(all.get(i)).matches();
      lines.add(isAlike ? shown.get(i) : all.get(i));
    }
    return lines;
  }

  private static Pattern shortened(String line) {
    return Pattern.compile(
        Stream.of(line.split(LEFT_OUT, -1)).map(Pattern::quote).collect(Collectors.joining(".*")));
  }

  private static String stable(String line) {
    String stable = line;
    for (Map.Entry<Pattern, String> part : VOLATILE.entrySet()) {
      stable = part.getKey().matcher(stable).replaceAll(part.getValue());
    }
    return stable.strip();
  }
}
