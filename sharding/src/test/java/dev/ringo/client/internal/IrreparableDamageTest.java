package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.javadsl.Sink;
import dev.ringo.client.RingoClient;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.format.file.EntryReader;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.replica.ReplicaOnDisk;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.blob.BlobFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("nightly")
final class IrreparableDamageTest {
  private static final DomainName NAME = DomainName.of("archive");

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void afterDiscardingItTheIntactEntriesGetANewReplica(int nodes, @TempDir Path root)
      throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, Map.of("ringo.value.inline-max", 4096))) {
      List<Path> replicas = new ArrayList<>();
      while (replicas.size() < nodes) {
        replicas.add(join(cluster, root));
      }
      RingoClient client = cluster.client(1);
      cluster.create(NAME.toString(), CreateOptions.within(AWAIT_TIMEOUT).withReplicas(3));
      for (String key : List.of("first", "no-value", "no-header", "no-blob", "last")) {
        byte[] value = bytes(("of " + key).repeat(key.equals("no-blob") ? 1000 : 10));
        assertThat(await(client.put(NAME, bytes(key), value, PutOptions.within(AWAIT_TIMEOUT))))
            .isInstanceOf(PutResult.Stored.class);
      }
      for (int node = 0; node < nodes; node++) {
        ReplicaOnDisk.deleteHeads(cluster.system(node + 1), ChunkId.of(0, NAME));
        damage(replicas.get(node));
      }
      client.scrub();
      awaitDamage(client, damaged -> damaged >= 3);
      Path added = join(cluster, root);

      await(client.discardDamage(NAME, AWAIT_TIMEOUT));

      awaitDamage(client, damaged -> damaged == 0);
      Awaitility.await("the copy")
          .atMost(AWAIT_TIMEOUT)
          .ignoreExceptions()
          .until(() -> Files.exists(added.resolve("index")));
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(
                          await(client.domain(NAME).keys().runWith(Sink.seq(), cluster.system(1))))
                      .containsExactly(bytes("first"), bytes("last")));
      assertThat(await(client.domain(NAME).entries().runWith(Sink.seq(), cluster.system(1))))
          .hasSize(2);
      try (DirectoryStream<Path> kept =
          Files.newDirectoryStream(replicas.get(0).getParent(), "damaged.*")) {
        assertThat(kept.iterator().next().resolve("data")).content(ISO_8859_1).contains("no-blob");
      }
      try (EntryReader reader = EntryReader.of(ChunkFile.read(added, read -> {}), damage -> {})) {
        reader.next();
        long first = reader.entry().index();
        reader.next();
        assertThat(LongStream.rangeClosed(first, first + 4).filter(reader::wasDiscarded))
            .containsExactly(first + 1, first + 2);
      }
    }
  }

  private static Path join(LocalCluster cluster, Path root) throws IOException {
    NodeDirectory node = NodeDirectory.create(root, NodeId.random());
    cluster.join(node);
    return ChunkFile.of(node.path(), NAME, 0);
  }

  private static void damage(Path replica) throws IOException {
    Path data = replica.resolve("data");
    String text = Files.readString(data, ISO_8859_1);
    ReplicaOnDisk.zero(data, text.indexOf("of no-value"), text.indexOf("of no-value") + 8);
    ReplicaOnDisk.zero(data, text.indexOf("no-header") - 20, text.indexOf("no-header") + 4);
    ReplicaOnDisk.zero(BlobFiles.blobsIn(replica).get(0), 0, 8);
  }

  private static void awaitDamage(RingoClient client, LongPredicate isExpected) {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(await(client.scrubStatus(AWAIT_TIMEOUT)))
                    .allMatch(
                        node ->
                            node.report()
                                .filter(
                                    it -> it.left() == 0 && isExpected.test(it.disk().damaged()))
                                .isPresent()));
  }
}
