package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.http.exchange.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The OpenAPI description of the gateway matches the gateway. */
final class OpenApiTest {

  private static final Pattern PATH = Pattern.compile("  (/\\S*):");
  private static final Pattern METHOD = Pattern.compile("    (\\w+):");
  private static final Pattern CODE = Pattern.compile("            - (\\S+)");

  @AutoClose private static RealNode node;
  private static List<String> lines;

  @BeforeAll
  static void start() {
    node = RealNode.start();
    Reply reply = node.send("GET", "/openapi.yaml", "");
    assertThat(reply.status()).isEqualTo(200);
    assertThat(reply.header("content-type")).contains("application/yaml");
    lines = reply.text().lines().toList();
  }

  /** Returns the methods of each path, in upper case. */
  private static Map<String, List<String>> methods() {
    Map<String, List<String>> methods = new TreeMap<>();
    List<String> ofPath = new ArrayList<>();
    int end = lines.indexOf("components:");
    for (String line : lines.subList(lines.indexOf("paths:"), end)) {
      Matcher path = PATH.matcher(line);
      Matcher method = METHOD.matcher(line);
      if (path.matches()) {
        ofPath = new ArrayList<>();
        methods.put(path.group(1), ofPath);
      } else if (method.matches()) {
        ofPath.add(method.group(1).toUpperCase(Locale.ROOT));
      }
    }
    return methods;
  }

  private static Reply request(String method, String path) {
    String name = path.endsWith("node") ? FakeRingo.NODE.toString() : "D";
    String target =
        path.replace("{address}", "A")
                .replace("{domain}", "D")
                .replace("{table}", "T")
                .replace("{key}", "K")
                .replace("{resource}", "settings")
            + "?name="
            + name;
    return node.send(method, target, "");
  }

  @Test
  void everyPathAllowsExactlyItsDocumentedMethods() {
    methods()
        .forEach(
            (path, methods) -> {
              for (String method : List.of("GET", "POST", "PUT", "DELETE")) {
                Reply reply = request(method, path);
                assertThat(reply.text())
                    .as("%s %s", method, path)
                    .doesNotStartWith("{\"code\":\"no-such-path\"");
                // A POST to the list names no domain, and gets the Erlang gateway's error.
                boolean isTaken =
                    reply.status() != 405 && !reply.text().equals("\"Invalid request\"");
                assertThat(isTaken).as("%s %s", method, path).isEqualTo(methods.contains(method));
              }
              assertThat(request("HEAD", path).status() != 405)
                  .as("HEAD %s", path)
                  .isEqualTo(methods.contains("GET"));
            });
  }

  @Test
  void everyPathIsDescribed() {
    String message = node.send("GET", "/none", "").text();
    String list = message.substring(message.indexOf('/'), message.lastIndexOf('.'));
    assertThat(methods().keySet())
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(list.replace('<', '{').replace('>', '}').split(", ")).toList());
  }

  @Test
  void everyErrorCodeIsDescribedHereAndInTheDocumentation() throws IOException {
    List<String> described =
        lines.subList(lines.indexOf("          enum:") + 1, lines.size()).stream()
            .map(CODE::matcher)
            .filter(Matcher::matches)
            .map(code -> code.group(1))
            .toList();
    List<String> codes = Arrays.stream(ErrorCode.values()).map(ErrorCode::code).toList();
    assertThat(new TreeSet<>(described)).containsExactlyInAnyOrderElementsOf(codes);
    String documentation = Files.readString(Path.of("../docs/reference/errors.md"));
    for (ErrorCode code : ErrorCode.values()) {
      int status = code.reply("").status().intValue();
      assertThat(documentation).contains("| " + status + " | `" + code.code() + "` |");
    }
  }
}
