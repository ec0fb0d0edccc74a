package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.http.management.Status;
import dev.ringo.model.ChunkStatus;
import dev.ringo.model.NodeStatus;
import dev.ringo.replica.host.ReplicaHost.NodeStats;
import dev.ringo.replica.host.ReplicaHost.ReplicaList;
import dev.ringo.replica.store.DiskForecast;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replica.store.TreeRoot;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replies for monitoring, byte for byte as the Erlang gateway sent them. */
final class MonitoringTest {

  private static final String A = "ringo-0000000000000000000000000000000a@one";
  private static final String B = "ringo-0000000000000000000000000000000b@two";
  private static final long MIB = 1024 * 1024;

  @AutoClose private static final RunningGateway gateway = RunningGateway.start();

  @BeforeEach
  void reset() {
    gateway.ringo.reset();
    gateway.ringo.nodes =
        List.of(
            node(
                A,
                true,
                B,
                Optional.of(
                    new NodeStats(
                        24 * MIB,
                        100 * MIB,
                        5,
                        2,
                        15_744_200,
                        StoreHealth.Report.NONE,
                        Optional.empty(),
                        2))),
            node(B, false, A, Optional.empty()));
  }

  private static NodeStatus node(
      String name, boolean reachable, String neighbour, Optional<NodeStats> figures) {
    NodeName other = NodeName.parse(neighbour);
    return new NodeStatus(
        NodeName.parse(name), true, 512, 0.5, reachable, other, other, "0.1.0", "", figures);
  }

  private static ChunkStatus replica(String domain, String node, boolean open) {
    DomainName name = DomainName.of(domain);
    Epoch epoch = new Epoch(2, 0);
    List<ReplicaId> members =
        LongStream.range(0, 3).mapToObj(i -> new ReplicaId(NodeId.random(), 1, i)).toList();
    ReplicaList.ReplicaStatus state =
        new ReplicaList.ReplicaStatus(
            new ChunkInfo(name, 0, 2, false, false, 0),
            open,
            false,
            members,
            true,
            false,
            17,
            1_000,
            epoch,
            19,
            18,
            0,
            7,
            1_795_000_000,
            List.of(new TreeRoot(1_795_000_100, 19, "00ff00000000000000000000000000ff")));
    return new ChunkStatus(NodeName.parse(node), state, 3, true, false);
  }

  private static void isJson(Reply reply, int status, String body) {
    assertThat(reply.text()).isEqualTo(body.replace('\'', '"'));
    assertThat(reply.status()).isEqualTo(status);
    assertThat(reply.header("content-type")).contains("text/plain");
  }

  @Test
  void theRingIsAListOfNodes() {
    isJson(
        gateway.get("/mon/ring/nodes"),
        200,
        "[{'node':'A','ok':true,'disk':['24%','0%','24M',15744200],'neighbors':['B','B']},"
                .replace("A", A)
                .replace("B", B)
            + "{'node':'B','ok':false,'disk':[],'neighbors':['A','A']}]"
                .replace("A", A)
                .replace("B", B));
  }

  @Test
  void detailIncludesTheLoadOfEachNode() {
    gateway.ringo.nodes =
        List.of(
            node(
                A,
                true,
                A,
                Optional.of(
                    new NodeStats(
                        0, 100 * MIB, 5, 2, 1_000, StoreHealth.Report.NONE, Optional.empty(), 2))),
            new NodeStatus(
                NodeName.parse(B),
                false,
                0,
                0,
                true,
                NodeName.parse(B),
                NodeName.parse(B),
                "",
                "",
                Optional.empty()));
    assertThat(gateway.get("/mon/ring/nodes").text()).doesNotContain("two", "shards");
    assertThat(gateway.get("/mon/ring/nodes?detail").text())
        .contains(
            "\"on_ring\":true,\"shards\":512,\"share\":0.5,\"version\":\"0.1.0\",\"stored\":0,\"stored_max\":104857600,"
                + "\"owners\":2,\"replicas\":5}")
        .contains("\"on_ring\":false,\"shards\":0,\"share\":0.0,\"version\":\"\"}");
  }

  @Test
  void aRingWithoutNodesIsEmpty() {
    gateway.ringo.nodes = List.of();
    isJson(gateway.get("/mon/ring/nodes"), 200, "[]");
  }

  @Test
  void aDomainHasARowForEachReplica() {
    gateway.ringo.replicas =
        List.of(replica("D", A, true), replica("D", B, false), replica("E", B, true));
    String chunk = ChunkId.of(0, DomainName.of("D")).toString();
    isJson(
        gateway.get("/mon/domains/domain?name=D"),
        200,
        "[['%s','D','%s',0,true,3],['%s','D','%s',0,false,3]]".formatted(chunk, A, chunk, B));
  }

  @Test
  void aNameIsDecodedOnce() {
    gateway.ringo.replicas = List.of(replica("a/b c\"\u00e9", A, true));
    assertThat(gateway.get("/mon/domains/domain?name=a%2Fb%20c%22%C3%A9").text())
        .contains("\"a/b c\\\"\u00e9\"");
  }

  @Test
  void aNodeHasARowForEachOfItsReplicas() {
    gateway.ringo.replicas =
        List.of(replica("D", A, true), replica("D", B, true), replica("E", B, true));
    String d = ChunkId.of(0, DomainName.of("D")).toString();
    String e = ChunkId.of(0, DomainName.of("E")).toString();
    isJson(
        gateway.get("/mon/domains/node?name=" + B),
        200,
        "[['%s','D','%s',0,true,3],['%s','E','%s',0,true,3]]".formatted(d, B, e, B));
  }

  @Test
  void theDomainsAreLinesAndTheLastOneSaysThatTheListIsComplete() {
    gateway.ringo.listed = List.of(DomainName.of("b/c"), DomainName.of("D"));
    isJson(
        gateway.get("/mon/data"),
        200,
        "{'domain':'D','path':'D','id':'%s',".formatted(ChunkId.of(0, DomainName.of("D")))
            + "'creation':'0','replicas':3,'keycache':false,'noindex':true,'chunks':1}\n"
            + "{'domain':'b/c','path':'b%2Fc','id':'"
            + ChunkId.of(0, DomainName.of("b/c"))
            + "','creation':'0','replicas':3,'keycache':false,'noindex':true,'chunks':1}\n"
            + "{'end':true,'domains':2}\n");
  }

  @Test
  void theDomainsHaveTheirSizesIfThatIsAskedFor() {
    gateway.ringo.listed = List.of(DomainName.of("D"));
    assertThat(gateway.get("/mon/data?size").text())
        .contains("\"chunks\":1,\"entries\":17,\"size\":1000,\"stored\":0}");
  }

  @Test
  void aLongListHasEveryDomainOnce() {
    gateway.ringo.listed =
        IntStream.range(0, 1_234).mapToObj(i -> DomainName.of("domain" + i)).toList();
    String list = gateway.get("/mon/data").text();
    assertThat(list.lines().distinct()).hasSize(1_235);
    assertThat(list).endsWith("{\"end\":true,\"domains\":1234}\n");
  }

  @Test
  void detailShowsReplicaProgressAndVoterStatus() {
    gateway.ringo.replicas = List.of(replica("D", A, true));
    isJson(
        gateway.get("/mon/domains/node?name=" + A + "&detail"),
        200,
        "[{'id':'%s','domain':'D','path':'D','chunk':0,'node':'%s','open':true,'replicas':3,'target_replicas':3,'in_sync':true,"
                .formatted(ChunkId.of(0, DomainName.of("D")), A)
            + "'assigned':true,'owner':false,'preferred_owner':false,'epoch':2,'num_entries':17,'size':1000,'last':19,'committed':18,"
            + "'behind':0,'blocked_at':7}]");
  }

  @Test
  void aNodeLeavesOnlyIfTheHeaderSaysSoAndNoProxyHasChosenIt() {
    assertThat(gateway.get("/mon/ring/leave").text()).contains("\"leaving\":false");
    Reply refused = gateway.post("/mon/ring/leave", "");
    assertThat(refused.status()).isEqualTo(400);
    assertThat(refused.text()).contains("Ringo-Command: leave");
    for (String proxy : List.of("X-Forwarded-For: 127.0.0.1", "Forwarded: for=_a", "Via: 1.1 a")) {
      Reply proxied = gateway.post("/mon/ring/leave", "", "Ringo-Command: leave", proxy);
      assertThat(proxied.status()).isEqualTo(400);
      assertThat(proxied.text()).contains("the node's own address");
    }
    assertThat(gateway.get("/mon/ring/leave").text()).contains("\"leaving\":false");

    Reply told = gateway.post("/mon/ring/leave", "", "Ringo-Command: leave");
    assertThat(told.status()).isEqualTo(202);
    assertThat(told.text()).contains("\"leaving\":true", "\"replicas\":2", "chunk 0 of a domain");
    assertThat(gateway.get("/mon/ring/leave").text()).contains("\"leaving\":true");
  }

  @Test
  void aNodeIsForgottenOnlyIfTheHeaderSaysSoAndItIsMissing() {
    String path = "/mon/ring/forget?name=" + A;
    assertThat(gateway.get(path).status()).isEqualTo(405);
    assertThat(gateway.post(path, "").text()).contains("Ringo-Command: forget");
    assertThat(gateway.post("/mon/ring/forget", "", "Ringo-Command: forget").status())
        .isEqualTo(400);
    assertThat(gateway.post(path, "", "Ringo-Command: forget").status()).isEqualTo(202);
    Reply again = gateway.post(path, "", "Ringo-Command: forget");
    assertThat(again.status()).isEqualTo(400);
    assertThat(again.text()).contains("is not missing");
  }

  @Test
  void aLossIsAcceptedOnlyIfTheHeaderSaysSoAndAChunkIsOffline() {
    String path = "/mon/ring/accept-loss";
    String header = "Ringo-Command: accept-loss";
    assertThat(gateway.post(path + "?name=offline", "").text()).contains(header);
    assertThat(gateway.post(path, "", header).text()).contains("name is missing");
    assertThat(gateway.post(path + "?name=online", "", header).text()).contains("no offline chunk");
    assertThat(gateway.post(path + "?name=offline", "", header).text()).isEqualTo("{\"chunks\":2}");
  }

  @Test
  void aScrubBeginsOnlyIfTheHeaderSaysSo() {
    String path = "/mon/ring/scrub";
    assertThat(gateway.post(path, "", "Ringo-Command: leave").status()).isEqualTo(400);
    assertThat(gateway.get(path).text()).contains("\"left\":0");
    Reply told = gateway.post(path, "", "Ringo-Command: scrub");
    isJson(
        told,
        202,
        "[{'node':'%s','replicas':3,'left':1,'bytes':4096,'damaged':1,'repaired':2,'differing':0,'unfound':[{'domain':'archive','key':'a%%20','version':'1F'}]}]"
            .formatted(FakeRingo.NODE));
    assertThat(gateway.get(path).text()).isEqualTo(told.text());
  }

  @Test
  void aPersistentNodeReportsItsDiskStatus() {
    StoreHealth.Report disk = new StoreHealth.Report(Optional.of("disk full"), 10, 20, 3, 2, 1, 4);
    gateway.ringo.nodes =
        List.of(
            node(
                A,
                true,
                A,
                Optional.of(
                    new NodeStats(
                        0,
                        100 * MIB,
                        5,
                        2,
                        1_000,
                        disk,
                        Optional.of(new DiskForecast(7, Optional.of(2L))),
                        2))));
    assertThat(gateway.get("/mon/ring/nodes?detail").text())
        .contains("\"disk\":[\"50%\",\"0%\",\"10\",1000]")
        .contains("\"disk_free\":10,\"disk_size\":20,\"damaged\":2,\"repaired\":3")
        .contains("\"differing\":1,\"quarantined\":4,\"disk_error\":\"disk full\"")
        .contains("\"disk_available\":7,\"disk_growth\":2,\"disk_full_in\":3.5");
  }

  @Test
  void aMissingResourceIsUnknown() {
    gateway.ringo.nodes = gateway.ringo.nodes.subList(0, 1);
    isJson(gateway.get("/mon/domains/domain?name=none"), 404, "'Unknown domain'");
    isJson(
        gateway.get("/mon/domains/node?name=" + A.replace("0a@", "0c@")), 404, "'Unknown domain'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"domain?name=D", "domain?id=0xAB", "node?name=" + B})
  void whatAnUnresponsiveNodeMayHaveIsUnavailable(String target) {
    gateway.ringo.nodes = List.of(gateway.ringo.nodes.get(0), node(B, true, A, Optional.empty()));
    Reply reply = gateway.get("/mon/domains/" + target);
    assertThat(reply.status()).isEqualTo(503);
    assertThat(reply.text()).startsWith("{\"code\":\"unavailable\"").contains(B).doesNotContain(A);
  }

  @Test
  void aNodeWithoutReplicasHasNoRows() {
    isJson(gateway.get("/mon/domains/node?name=" + A), 200, "[]");
    assertThat(gateway.ringo.askedForNodes).as("requests to all nodes").hasValue(0);
  }

  @ParameterizedTest
  @CsvSource({
    "/mon/domains/node, bad-parameter, 400",
    "/mon/domains/node?name=, bad-parameter, 400",
    "/mon/domains/node?name=ringo-1@x, bad-parameter, 400",
    "/mon/domains/domain, bad-parameter, 400",
    "/mon/domains/domain?name=, bad-parameter, 400",
    "/mon/domains/domain?id=0xG, bad-parameter, 400",
    "/mon/domains/domain?id=, bad-parameter, 400",
    "/mon/domains/domain?id=0x100000000000000000000000000000000, bad-parameter, 400",
    "/mon/domains/domain?id=340282366920938463463374607431768211456, bad-parameter, 400"
  })
  void anInvalidNameIsRefused(String target, String code, int status) {
    Reply reply = gateway.get(target);
    assertThat(reply.status()).isEqualTo(status);
    assertThat(reply.text()).startsWith("{\"code\":\"" + code + "\"");
  }

  @Test
  void aChunkListsTheStatusOfItsReplicas() {
    gateway.ringo.replicas = List.of(replica("D", A, true));
    gateway.ringo.silent = List.of(NodeName.parse(B));
    ChunkId chunk = ChunkId.of(0, DomainName.of("D"));
    BigInteger id = new BigInteger(chunk.toString(), 16);
    String expected =
        "['"
            + chunk
            + "','D',0,[{'node':'"
            + A
            + "','id':"
            + id
            + ",'num_entries':17,'max_repl_entries':17,'size':1000,'full':false,'owner':false,"
            + "'started':'2026/11/18 11:06:40',"
            + "'synctree_root':[['2026/11/18 11:08:20',1324035698926381045275276563951124735]],"
            + "'epoch':2,'last':19,'committed':18,'behind':0,'catching_up':false},";
    for (String asked : List.of("0x" + chunk, id.toString())) {
      Reply reply = gateway.get("/mon/domains/domain?id=" + asked);
      assertThat(reply.text()).startsWith(expected.replace('\'', '"')).endsWith("}]]");
      assertThat(reply.text()).contains("\"error\":\"noreply\"");
      assertThat(gateway.post("/mon/domains/domain?id=" + asked, "").text())
          .isEqualTo(reply.text());
    }
    gateway.ringo.nodes = gateway.ringo.nodes.subList(0, 1);
    isJson(gateway.get("/mon/domains/domain?id=0xAB"), 404, "'Unknown domain'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/mon/ring/reset", "/mon/domains/reset"})
  void aResetIsAnswered(String target) {
    isJson(gateway.get(target), 200, "['ok','killed']");
    isJson(gateway.post(target, ""), 200, "['ok','killed']");
    assertThat(gateway.on(wire -> wire.request("HEAD", target)).status()).isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "1023, 1023",
    "1024, 1.0K",
    "1025, 1.1K",
    "10188, 10K",
    "10189, 10K",
    "10240, 10K",
    "10241, 11K",
    "1048576, 1.0M",
    "25769803776, 24G"
  })
  void sizesAreWrittenLikeDfDoes(long bytes, String written) {
    assertThat(Status.size(bytes)).isEqualTo(written);
  }

  @Test
  void aRefusalToDiscardDamageIsReturned() {
    Reply refused = gateway.post("/mon/ring/scrub?discard=archive", "", "Ringo-Command: scrub");
    assertThat(refused.status()).isEqualTo(503);
    assertThat(refused.text()).contains("cannot discard in archive");
  }
}
