package dev.ringo.testkit.shell;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command in a page, after a {@code $} in an indented block, and the lines below it.
 *
 * @param command for a shell
 * @param output the expected output without empty lines
 * @param isRun whether a test runs the command: not after {@code <!-- not run: REASON -->}
 */
record PageExample(String command, List<String> output, boolean isRun) {

  private static final String INDENT = "    ";
  private static final String PROMPT = INDENT + "$ ";

  /** Matches a comment. Requires two spaces before it, as text in quotes may contain a #. */
  private static final Pattern COMMENT = Pattern.compile(" {2,}# .*$");

  private static final Pattern NOT_RUN = Pattern.compile("<!-- not run: \\S.* -->");

  /** Matches the end of a sentence that introduces the following block as the text of a file. */
  private static final Pattern FILE = Pattern.compile(".*`([\\w./-]+\\.\\w+)`:$");

  private static final Pattern WITHOUT_PROMPT =
      Pattern.compile(
          " *([A-Z_]+=\\S+ )*(\\./ringo|curl) .*"
              + "| {4,}([A-Z_]+=\\S+ )*(ringo(?= )|mvn|scripts/\\S+|python3|source <.*|git|cd)( .*)?"
              + "|```(sh|bash|shell|console)");

  /**
   * Splits a page at each {@code <!-- new example -->}. The commands after it depend neither on the
   * nodes nor on the files of those before.
   */
  static List<String> partsOf(String page) {
    return List.of(page.split("(?m)^<!-- new example -->$"));
  }

  /** Returns the commands of a page in order. Fails if a command has no prompt. */
  static List<PageExample> of(String page) {
    List<PageExample> examples = new ArrayList<>();
    boolean isInOutput = false;
    boolean isRun = true;
    for (String line : page.lines().toList()) {
      if (line.startsWith(PROMPT)) {
        examples.add(new PageExample(commandOf(line), new ArrayList<>(), isRun));
        isInOutput = true;
      } else if (isInOutput && line.startsWith(INDENT)) {
        examples.get(examples.size() - 1).output().add(line.substring(INDENT.length()));
      } else if (!line.isBlank()) {
        isInOutput = false;
        isRun = !NOT_RUN.matcher(line).matches();
        if (WITHOUT_PROMPT.matcher(line).matches()) {
          throw new AssertionError("a command without $, which no test runs: " + line);
        }
      }
    }
    return examples;
  }

  private static String commandOf(String line) {
    return COMMENT.matcher(line.substring(PROMPT.length())).replaceFirst("");
  }

  /**
   * Returns the texts of the files in a page, by name. The line before such a block ends with the
   * file's name in backquotes and a colon.
   */
  static Map<String, String> filesOf(String page) {
    Map<String, String> files = new LinkedHashMap<>();
    String name = null;
    StringBuilder text = new StringBuilder();
    for (String line : (page + "\n.").lines().toList()) {
      if (line.isBlank() || line.startsWith(INDENT)) {
        text.append(line.isBlank() ? "" : line.substring(INDENT.length())).append('\n');
        continue;
      }
      if (name != null && !text.toString().isBlank()) {
        files.put(name, text.toString().strip() + "\n");
      }
      Matcher introduction = FILE.matcher(line);
      name = introduction.matches() ? introduction.group(1) : null;
      text.setLength(0);
    }
    return files;
  }
}
