package dev.ringo.node;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * The result of a command that ran in this JVM.
 *
 * @param err the error message, in one line
 * @param warnings the other output on standard error
 */
public record CommandRun(int code, byte[] bytes, String err, String warnings) {

  public static CommandRun of(String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream warnings = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    PrintStream outBefore = System.out;
    PrintStream errBefore = System.err;
    // Picocli would drop its own writer if this stream changed after the command line is created.
    System.setErr(new PrintStream(warnings, true, StandardCharsets.UTF_8));
    try {
      CommandLine line = Main.ringo(arguments);
      Stream.concat(Stream.of(line), line.getSubcommands().values().stream())
          .forEach(
              l ->
                  l.setErr(new PrintWriter(err))
                      .setOut(new PrintWriter(out, true, StandardCharsets.UTF_8)));
      System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
      int code = line.execute(arguments);
      return new CommandRun(
          code, out.toByteArray(), err.toString(), warnings.toString(StandardCharsets.UTF_8));
    } finally {
      System.out.flush();
      System.setOut(outBefore);
      System.setErr(errBefore);
    }
  }

  public String out() {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
