package dev.ringo.http.s3.signing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.xml.MalformedXmlException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Fuzzes a parser with variants of a valid text. */
public final class Mutations {

  private static final List<String> ODD =
      List.of(
          "",
          "*",
          "-1",
          "0",
          "9".repeat(30),
          "null",
          "[]",
          "{}",
          "\u00fc",
          "%",
          "\\ud800",
          "&#13;");

  private Mutations() {}

  /** Fails if the parser throws anything but a client's error, or accepts all variants or none. */
  public static void fuzz(String valid, Consumer<String> parser) {
    parser.accept(valid);
    List<String> tokens =
        Pattern.compile("<(\\w+)>[^<]*</\\1>|</?\\w+>|\"[^\"]*\"|\\w+|.")
            .matcher(valid)
            .results()
            .map(MatchResult::group)
            .toList();
    Random random = new Random(1);
    int runs = 2000;
    int refused = 0;
    for (int run = 0; run < runs; run++) {
      List<String> mutated = new ArrayList<>(tokens);
      for (int edits = 1 + random.nextInt(2); edits > 0; edits--) {
        int at = random.nextInt(tokens.size());
        String odd = ODD.get(random.nextInt(ODD.size()));
        mutated.set(
            at,
            switch (random.nextInt(3)) {
              case 0 -> odd;
              case 1 -> tokens.get(random.nextInt(tokens.size()));
              default ->
                  tokens.get(at).replaceFirst("(?<=[>\"])[^<\"]+", Matcher.quoteReplacement(odd));
            });
      }
      try {
        parser.accept(String.join("", mutated));
      } catch (S3Exception | MalformedXmlException expected) {
        refused++;
      }
    }
    assertThat(refused).isBetween(1, runs - 1);
  }
}
