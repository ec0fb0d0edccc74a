package dev.ringo.node.cli;

import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The {@code --json} option, which selects machine-readable output. */
public final class JsonOption {

  @Option(names = "--json", description = "Prints one JSON object per line.")
  private boolean json;

  public boolean isEnabled() {
    return json;
  }

  public void report(String sentence, Map<?, ?> object) {
    System.out.println(json ? Json.text(object) : sentence);
  }

  public void print(TextTable table, List<? extends Map<?, ?>> rows) {
    if (json) {
      rows.forEach(row -> System.out.println(Json.text(row)));
    } else {
      System.out.print(table);
    }
  }
}
