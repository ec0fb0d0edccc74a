package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.Address;
import akka.cluster.Cluster;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ringo.model.CreateOptions;
import dev.ringo.ring.DomainName;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.LoggerFactory;

/**
 * The management endpoints of one node. {@link PermissionsTest} checks them with every kind of
 * token.
 */
@Tag("system")
final class ClusterManagementTest {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String FORM = "Content-Type: application/x-www-form-urlencoded";
  private static final String EVENTS = "/cluster/domain-events";

  @AutoClose private static RealNode node;
  private static String admin;
  private static Address address;
  private static String self;

  @BeforeAll
  static void start() {
    node = RealNode.with("ringo.http { tokens = on, heartbeat-interval = 200 ms }");
    admin = "Authorization: Bearer " + node.firstToken();
    address = Cluster.get(node.system).selfAddress();
    self = "/cluster/members/" + address.hostPort();
    node.eventually(() -> assertThat(get(self).status()).isEqualTo(200));
  }

  private static Reply get(String target) {
    return node.send("GET", target, "", admin);
  }

  private static Reply put(String target, String form) {
    return node.send("PUT", target, form, admin, FORM);
  }

  private static void assertRefused(Reply reply, int status, String text) {
    assertThat(reply.text()).contains(text);
    assertThat(reply.status()).isEqualTo(status);
    assertThat(node.client().leaveStatus().leaving()).isFalse();
  }

  private static void subscribe(Wire wire, String... headers) {
    wire.head("GET", EVENTS + "?type=MemberUp", headers);
    assertThat(wire.readHead().header("content-type")).contains("text/event-stream");
    node.eventually(
        () -> assertThat(wire.readChunk()).asString(StandardCharsets.UTF_8).contains("MemberUp"));
  }

  @Test
  void membersAndShardsAreListed() throws IOException {
    for (String path : List.of("/cluster/members", "/cluster/members/")) {
      JsonNode members = JSON.readTree(get(path).text());
      assertThat(members.at("/members/0/node").asText()).isEqualTo(address.toString());
    }
    node.client()
        .create(DomainName.of("listed"), CreateOptions.within(Duration.ofMinutes(1)))
        .toCompletableFuture()
        .join();
    assertThat(get("/cluster/shards/domain").text()).contains("numEntities");
    assertRefused(get("/cluster/shards/other"), 404, "other");
  }

  @Test
  void readsAndWritesAcceptTheSameAddresses() {
    String encoded = URLEncoder.encode(address.toString(), StandardCharsets.UTF_8);
    for (String spelling : List.of(address.toString(), address.hostPort(), encoded)) {
      String path = "/cluster/members/" + spelling;
      assertThat(get(path).text()).contains("\"status\":\"Up\"");
      assertRefused(node.send("DELETE", path, "", admin), 409, "no other node");
    }
    assertRefused(get(self + "0"), 404, "not found");
    assertRefused(put(self + "0", "operation=down"), 404, "no-such-member");
  }

  @Test
  void unsafeOperationsAreRefusedInEveryEncoding() {
    assertRefused(put(self, "operation=LeAvE"), 409, "no other node");
    assertRefused(put(self, "%6Fperation=%44own&confirm=true"), 409, "it is reachable");
    String type = "Content-Type: multipart/form-data; boundary=b";
    String body = "--b\r\nContent-Disposition: form-data; name=\"operation\"\r\n\r\ndown\r\n--b--";
    assertRefused(node.send("PUT", self, body, admin, type), 409, "it is reachable");
    assertRefused(node.send("PUT", self, "--b\r\nbroken", admin, type), 400, "bad-parameter");
  }

  @Test
  void otherWritesAreRefused() {
    for (String form : List.of("", "operation=join", "operation=leave&operation=down", "a=%")) {
      assertRefused(put(self + "?operation=down", form), 400, "bad-parameter");
    }
    assertRefused(node.send("PUT", self, "operation=down", admin), 400, "bad-parameter");
    assertRefused(put(self, "x".repeat(5000)), 413, "value-too-large");
    assertRefused(put("/cluster/", "operation=prepare-for-full-shutdown"), 404, "no-such-path");
    assertRefused(
        put("/cluster/members/..", "operation=prepare-for-full-shutdown"), 400, "bad-parameter");
    assertRefused(
        node.send("POST", "/cluster/members", "address=" + address, admin, FORM), 405, "GET");
    assertRefused(
        node.send("DELETE", self, "", admin, "Origin: https://other.example"), 403, "cross-site");
  }

  @Test
  void oddTargetsReachNeitherAnotherEndpointNorAnInternalError() {
    for (String dots : List.of("..", "%2E%2E")) {
      assertThat(
              node.send("HEAD", "/cluster/shards/" + dots + "/domain-events", "", admin).status())
          .isEqualTo(404);
    }
    for (String target : List.of(EVENTS + "?type=%", self + "%", self + "%FF", EVENTS + "?a==b")) {
      assertThat(get(target).status()).as(target).isLessThan(500);
    }
  }

  @Test
  @ResourceLock("ringo.audit")
  void theAuditLogNamesTheOperation() {
    assertThat(auditOf(() -> put(self, "operation=down&confirm=true")))
        .contains("admin PUT " + self + " (down, confirmed): 409");
  }

  @Test
  @ResourceLock("ringo.audit")
  void theAuditLogOmitsTheLeasesOfRestores() {
    List<String> lines =
        auditOf(
            () -> {
              put("/mon/table/ringo.backups/lease.audited.1", "");
              put("/mon/table/ringo.backups/audited", "");
            });
    assertThat(lines)
        .filteredOn(line -> line.contains("audited"))
        .containsExactly("admin PUT /mon/table/ringo.backups/audited: 404");
  }

  private static List<String> auditOf(Runnable requests) {
    Logger audit = (Logger) LoggerFactory.getLogger("ringo.audit");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    audit.addAppender(log);
    audit.setLevel(Level.INFO);
    requests.run();
    audit.setLevel(null);
    audit.detachAppender(log);
    return List.copyOf(log.list).stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Test
  void revokingATokenEndsItsEventStream() throws IOException {
    Reply token = node.send("POST", "/mon/tokens/watcher?read=*", "", admin);
    try (Wire wire = node.connect()) {
      subscribe(wire, "Authorization: Bearer " + JSON.readTree(token.text()).get("token").asText());
      assertThat(node.budgets.watches().used()).isPositive();
      node.send("DELETE", "/mon/tokens/watcher", "", admin);
      node.eventually(() -> assertThat(node.budgets.watches().used()).isZero());
      node.eventually(() -> assertThat(wire.isClosed()).isTrue());
    }
  }

  @Test
  void eventStreamsAreLimitedAndEndWithTheGateway() {
    try (RealNode open = RealNode.start();
        Wire wire = open.connect()) {
      subscribe(wire);
      open.budgets.watches().forceAcquire(open.budgets.watches().limit());
      assertThat(open.send("GET", EVENTS, "").status()).isEqualTo(503);

      CompletionStage<Done> stopped = open.stopGateway();

      assertThat(wire.readToEnd()).as("the last chunk").endsWith("0\r\n\r\n");
      assertThat(stopped).succeedsWithin(Duration.ofMinutes(1));
    }
  }
}
