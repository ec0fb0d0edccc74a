package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.http.exchange.Route;
import dev.ringo.http.s3.signing.SdkSigner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The permission that each route needs, as listed in docs/reference/http-api.md. */
@Tag("system")
final class PermissionsTest {

  private static final String ADMINISTRATOR = "0123456789abcdef0123456789abcdef";

  private static final Pattern METHOD = Pattern.compile("GET|POST|PUT|DELETE");
  private static final Pattern PATH = Pattern.compile("/[^ `]*");

  /** The permissions that are enough for a request, by the permission that it needs. */
  private static final Map<String, Set<String>> ENOUGH =
      Map.of(
          "read",
          Set.of("read", "admin"),
          "append",
          Set.of("append", "write", "purge", "admin"),
          "write",
          Set.of("write", "purge", "admin"),
          "purge",
          Set.of("purge", "admin"),
          "admin",
          Set.of("admin"));

  /** A request in the page, with the permission that the page names. */
  private record Request(String method, String target, String right) {}

  @AutoClose private static RealNode node;
  private static List<Request> requests;

  /** The secrets of tokens, by the properties of the tokens. */
  private static final Map<String, String> SECRETS = new TreeMap<>();

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("token"), ADMINISTRATOR + "\n");
    node =
        RealNode.with(
            "ringo.http { s3.port = 0, tokens = on, admin-token-file = \"%s\" }"
                .formatted(file.toString()));
    node.eventually(
        () -> assertThat(send("GET", "/mon/tokens", ADMINISTRATOR).status()).isEqualTo(200));
    node.eventually(() -> assertThat(create("revoked", "admin=*")).contains("revoked."));
    requests = requests();
    for (String right : ENOUGH.keySet()) {
      SECRETS.put(right + " mine", create(right + "-mine", right + "=mine"));
      SECRETS.put(right + " prefix", create(right + "-prefix", right + "=mi*"));
      SECRETS.put(
          right + " other", create(right + "-other", right + "=other,min,mine-too,mine/*,mine/k*"));
      SECRETS.put(right + " all", create(right + "-all", right + "=*"));
    }
    SECRETS.put("expired", create("expired", "admin=*&expires=1s"));
    SECRETS.put("wrong", "admin-all.wrong");
    SECRETS.put("unknown", "nobody." + "x".repeat(43));
    SECRETS.put("without a name", "x".repeat(32));
    SECRETS.put("none", "");
    SECRETS.put("revoked", create("soon-revoked", "admin=*"));
    assertThat(send("DELETE", "/mon/tokens/soon-revoked", ADMINISTRATOR).status()).isEqualTo(200);
    node.eventually(
        () -> {
          assertThat(send("GET", "/metrics", SECRETS.get("revoked")).status()).isEqualTo(401);
          assertThat(send("GET", "/metrics", SECRETS.get("expired")).status()).isEqualTo(401);
        });
  }

  private static Reply send(String method, String target, String secret) {
    return secret.isEmpty()
        ? node.send(method, target, "")
        : node.send(method, target, "", "Authorization: Bearer " + secret);
  }

  private static String create(String name, String rights) {
    Reply reply = send("POST", "/mon/tokens/" + name + "?" + rights, ADMINISTRATOR);
    Matcher secret = Pattern.compile("\"token\":\"([^\"]+)\"").matcher(reply.text());
    assertThat(secret.find()).as(reply.text()).isTrue();
    return secret.group(1);
  }

  /** Returns the requests in the page's table, with names that exist in this test. */
  private static List<Request> requests() throws IOException {
    List<Request> found = new ArrayList<>();
    String page = Files.readString(Path.of("../docs/reference/http-api.md"));
    for (String line : page.substring(0, page.indexOf("\n## ")).lines().toList()) {
      String[] cells = line.split(" \\| ", -1);
      if (line.startsWith("| `")) {
        List<String> methods = METHOD.matcher(cells[0]).results().map(m -> m.group()).toList();
        PATH.matcher(cells[0])
            .results()
            .forEach(
                path -> {
                  for (String method : methods) {
                    String right = cells[2].replace(" |", "");
                    found.add(new Request(method, target(path.group()), right));
                  }
                });
      }
    }
    return found;
  }

  private static String target(String path) {
    return path.replace("DOMAIN", "mine")
        .replace("TABLE", "mine")
        .replace("KEY", "k")
        .replace("RESOURCE", "settings")
        .replace("ADDRESS", "nobody")
        .replace("NODE", FakeRingo.NODE.toString())
        .replace("CHUNK", "0x1")
        .replace("/NAME", "/nobody");
  }

  private static boolean isEnough(String token, String right) {
    String[] words = token.split(" ", 2);
    String[] needed = right.split(" ", 2);
    boolean isValid = ENOUGH.containsKey(words[0]);
    return switch (needed[0]) {
      case "none" -> true;
      case "any" -> isValid;
      default ->
          isValid
              && ENOUGH.get(needed[0]).contains(words[0])
              && !words[1].equals("other")
              && (needed.length == 1 || words[1].equals("all"));
    };
  }

  @Test
  void everyRouteAdmitsTheDocumentedTokens() {
    for (Request request : requests) {
      SECRETS.forEach(
          (token, secret) -> {
            Reply reply = send(request.method(), request.target(), secret);
            boolean isValid = ENOUGH.containsKey(token.split(" ", 2)[0]);
            if (isEnough(token, request.right())) {
              assertThat(reply.status()).as("%s, %s", request, token).isNotIn(401, 500);
              assertThat(reply.text()).as("%s, %s", request, token).doesNotContain("\"forbidden\"");
            } else if (isValid) {
              assertThat(reply.status()).as("%s, %s", request, token).isEqualTo(403);
              String right = request.right().split(" ", 2)[0];
              assertThat(reply.text())
                  .contains("\"forbidden\"")
                  .contains("the permission " + right);
            } else {
              assertThat(reply.status()).as("%s, %s", request, token).isEqualTo(401);
              assertThat(reply.text()).contains("\"unauthorized\"");
              assertThat(reply.header("www-authenticate")).isEqualTo(Optional.of("Bearer"));
            }
          });
    }
  }

  @Test
  void aSessionHasThePermissionsOfItsRoleButChangesNoToken() {
    for (String right : ENOUGH.keySet()) {
      for (String names : List.of("mine", "other", "all")) {
        String session = sessionOf(right + "=" + (names.equals("all") ? "*" : names));
        for (Request request : requests) {
          boolean changesToken =
              request.target().startsWith("/mon/tokens") && !request.method().equals("GET");
          assertThat(
                  send(request.method(), request.target(), session)
                      .text()
                      .contains("\"forbidden\""))
              .as("%s is refused, %s %s", request, right, names)
              .isEqualTo(changesToken || !isEnough(right + " " + names, request.right()));
        }
      }
    }
  }

  private static String sessionOf(String rights) {
    String role = "role-" + UUID.randomUUID();
    String created = send("POST", "/mon/tokens/" + role + "?" + rights, ADMINISTRATOR).text();
    SdkSigner key = new SdkSigner(role, created.replaceAll(".*secret_access_key\":\"|\".*", ""));
    try (Wire wire = new Wire(node.s3Address())) {
      wire.send(key.signForSts("Action=AssumeRole").bytes());
      return wire.read()
          .text()
          .replaceAll("(?s).*<SecretAccessKey>(.*?)<.*<SessionToken>(.*?)<.*", "session:$1:$2");
    }
  }

  @Test
  void aReaderReadsEveryResourceOfAMirrorAndOnlyAnAdministratorWrites() {
    for (String resource :
        List.of(
            "settings",
            "erasures",
            "entries",
            "hashes",
            "end",
            "position",
            "removals",
            "damage",
            "expiry",
            "gaps")) {
      String target = "/mon/mirror/mine/" + resource + "?creation=1&after=0:1";
      Map.of("GET", "read", "POST", "admin")
          .forEach(
              (method, right) ->
                  SECRETS.forEach(
                      (token, secret) ->
                          assertThat(
                                  List.of(401, 403).contains(send(method, target, secret).status()))
                              .as("%s %s is refused, %s", method, target, token)
                              .isEqualTo(!isEnough(token, right))));
    }
  }

  @Test
  void noParameterBypassesTheDocumentedPermission() {
    for (Request request : requests) {
      String path = request.target().split("\\?", 2)[0];
      List<Request> same =
          requests.stream()
              .filter(one -> one.method().equals(request.method()))
              .filter(one -> one.target().split("\\?", 2)[0].equals(path))
              .toList();
      for (String parameter : List.of("batch", "create", "keys", "size", "id=0x1", "trust&none")) {
        String target = request.target() + (request.target().equals(path) ? "?" : "&") + parameter;
        SECRETS.forEach(
            (token, secret) -> {
              if (same.stream().noneMatch(one -> isEnough(token, one.right()))) {
                assertThat(send(request.method(), target, secret).status())
                    .as("%s %s, %s", request.method(), target, token)
                    .isIn(401, 403);
              }
            });
      }
    }
  }

  @Test
  void everyRouteIsOnThePageAndWithoutATokenNoMethodPasses() {
    for (String path : Route.paths()) {
      String target =
          target(path.replaceAll("<(domain|table)>", "mine").replace("<key>", "k"))
              .replace("<resource>", "settings")
              .replaceAll("<(name|address)>", "nobody");
      List<Request> documented =
          requests.stream().filter(one -> one.target().split("\\?", 2)[0].equals(target)).toList();
      assertThat(documented).as(path).isNotEmpty();
      if (!documented.get(0).right().equals("none")) {
        for (String method : List.of("GET", "HEAD", "POST", "PUT", "DELETE", "PATCH")) {
          assertThat(send(method, target, "").status()).as("%s %s", method, path).isEqualTo(401);
        }
      }
    }
  }

  @Test
  void aPositionIsReplacedOnlyByItsReporterOrAnAdministrator() {
    assertThat(send("POST", "/mon/data/mine?create", ADMINISTRATOR).status()).isEqualTo(200);
    String report = "/mon/subscriptions/mine/digger?next=0:";
    String reporter = SECRETS.get("read prefix");
    String other = SECRETS.get("read all");
    assertThat(send("PUT", report + 1, reporter).status()).isEqualTo(200);
    assertThat(send("PUT", report + 2, reporter).status()).isEqualTo(200);

    Reply refused = send("PUT", report + 3, other);

    assertThat(refused.status()).isEqualTo(403);
    assertThat(refused.text()).contains("Another token reports");
    assertThat(send("GET", "/mon/subscriptions?domain=mine", other).text())
        .contains("\"next\":\"0:2\"");
    assertThat(send("PUT", report + 4, ADMINISTRATOR).status()).isEqualTo(200);
    assertThat(send("DELETE", "/mon/subscriptions/mine/digger", ADMINISTRATOR).status())
        .isEqualTo(200);
    assertThat(send("PUT", report + 5, other).status()).isEqualTo(200);
  }

  @Test
  void aSubscriptionIsNamedOnlyToThoseWhoMayReadItsDomain() {
    assertThat(send("POST", "/mon/data/mill?create", ADMINISTRATOR).status()).isEqualTo(200);
    String reader = SECRETS.get("read prefix");
    assertThat(send("PUT", "/mon/subscriptions/mill/grinder?next=0:1", reader).status())
        .isEqualTo(200);
    for (String path :
        List.of("/metrics", "/mon/subscriptions", "/mon/subscriptions?domain=mill")) {
      node.eventually(() -> assertThat(send("GET", path, reader).text()).contains("grinder"));
      assertThat(send("GET", path, SECRETS.get("read other")).text())
          .contains("subscriptions")
          .doesNotContain("grinder", "mill\"");
    }
  }
}
