package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.RingoClient;
import dev.ringo.client.Table;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.format.EntryId;
import dev.ringo.forms.StoredBytes;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.DeleteResult;
import dev.ringo.model.DeleteResult.Deleted;
import dev.ringo.model.DeleteResult.NotDeleted;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.FetchResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PolicyResult;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.TableOptions;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.model.ValuesResult.Found;
import dev.ringo.model.WriteResult;
import dev.ringo.model.WriteResult.Written;
import dev.ringo.request.RequestSender;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deleted domains and tables. The first member has no replicas, and three others have theirs on
 * disk.
 */
@Tag("system")
final class DeletedTest {

  /** Number of rounds, changed by {@code -Dringo.deleted.rounds=200}. */
  private static final int ROUNDS = Integer.getInteger("ringo.deleted.rounds", 3);

  private static final DomainName NAME = DomainName.of("letters");
  private static final DomainName TABLE = DomainName.of("pairs");
  private static final CreateOptions CREATE = CreateOptions.within(AWAIT_TIMEOUT).withReplicas(3);
  private static final String OLD = "an old and secret value";

  @TempDir private Path root;

  @Test
  void aDeletedDomainDoesNotComeBackWithANodeThatWasAway() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, Map.of())) {
      List<NodeDirectory> directories = join(cluster);
      for (int round = 0; round < ROUNDS; round++) {
        NodeDirectory away = directories.get(round % directories.size());
        RingoClient member = cluster.client(0);
        assertThat(await(member.create(NAME, CREATE))).isInstanceOf(Created.class);
        put(member, OLD);
        awaitFilesWithOld(3);
        cluster.crash(cluster.indexOf(away.node()));

        assertRefused(member.deleteTable(NAME, AWAIT_TIMEOUT), Reason.OTHER_KIND);
        assertThat(await(member.delete(NAME, AWAIT_TIMEOUT))).isInstanceOf(Deleted.class);
        for (int i = 0; i < 3; i++) {
          assertReason(get(cluster.client(i)), Reason.NO_SUCH_DOMAIN);
          assertThat(await(cluster.client(i).domains(Optional.empty(), 10, AWAIT_TIMEOUT)))
              .isEmpty();
        }
        assertRefused(member.delete(NAME, AWAIT_TIMEOUT), Reason.NO_SUCH_DOMAIN);
        // Only the node that is away still has files with the old value.
        awaitFilesWithOld(1);

        assertThat(await(cluster.client(1).create(NAME, CREATE))).isInstanceOf(Created.class);
        put(cluster.client(2), "new");
        cluster.join(away);
        awaitFilesWithOld(0);
        for (int i = 0; i < 4; i++) {
          assertOnlyValue(get(cluster.client(i)), "new");
          assertThat(await(cluster.client(i).domains(Optional.empty(), 10, AWAIT_TIMEOUT)))
              .singleElement()
              .satisfies(domain -> assertThat(domain.domain().baseName()).isEqualTo(NAME));
        }
        assertThat(await(cluster.client(3).delete(NAME, AWAIT_TIMEOUT)))
            .isInstanceOf(Deleted.class);
      }
    }
  }

  @Test
  @Tag("nightly")
  void aDeletionWaitsForATimerOnlyIfAMemberIsSilent() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 2, Map.of())) {
      RingoClient writer = cluster.client(1);
      MetadataLog log = MetadataLog.get(cluster.system(1));
      MetadataLog holder = MetadataLog.get(cluster.system(2));
      // A stalled machine makes members silent, so one round without a timer suffices.
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .untilAsserted(
              () -> {
                long before = log.leaseTimeouts();
                for (int round = 0; round < ROUNDS; round++) {
                  await(writer.create(NAME, CreateOptions.within(AWAIT_TIMEOUT)));
                  assertThat(await(holder.acquireLease(AWAIT_TIMEOUT))).isTrue();
                  assertThat(await(writer.delete(NAME, AWAIT_TIMEOUT))).isInstanceOf(Deleted.class);
                }
                assertThat(log.leaseTimeouts()).isEqualTo(before);
              });

      // A member acknowledges a change only after its listeners have seen it.
      await(writer.create(NAME, CreateOptions.within(AWAIT_TIMEOUT)));
      assertThat(await(holder.sync(AWAIT_TIMEOUT))).isTrue();
      Catalog catalog = Services.of(cluster.system(2)).member().catalog();
      CompletableFuture<Void> resumed = new CompletableFuture<>();
      catalog.subscribe(changed -> resumed.join());
      try {
        assertThat(await(writer.delete(NAME, AWAIT_TIMEOUT))).isInstanceOf(Deleted.class);
        assertThat(holder.hasLease()).isFalse();
      } finally {
        resumed.complete(null);
      }
      assertReason(get(cluster.client(2)), Reason.NO_SUCH_DOMAIN);
    }
  }

  /** Each step uses another member, as none of them may use the deleted domain any longer. */
  @Test
  @Tag("nightly")
  void aNameIsFreeForAllMembersOnceItIsDeleted() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(0, 1, Map.of())) {
      join(cluster);
      for (int round = 0; round < ROUNDS; round++) {
        String value = OLD + round;
        assertThat(await(cluster.client(round % 4).create(NAME, CREATE)))
            .isInstanceOf(Created.class);
        await(cluster.table(round % 4, TABLE).create(TableOptions.within(AWAIT_TIMEOUT)));
        for (int i = 1; i < 5; i++) {
          int member = (round + i) % 4;
          Table<byte[], byte[]> table = cluster.table(member, TABLE);
          if (i == 1) {
            assertThat(await(table.fetch(bytes("k")))).isInstanceOf(FetchResult.Absent.class);
            assertThat(await(table.put(bytes("k"), bytes(value)))).isInstanceOf(Written.class);
            put(cluster.client(member), value);
          }
          assertOnlyValue(get(cluster.client(member)), value);
          assertThat(await(table.fetch(bytes("k"))))
              .isInstanceOfSatisfying(
                  FetchResult.Present.class,
                  found -> assertThat(found.value()).isEqualTo(bytes(value)));
        }
        RingoClient last = cluster.client((round + 2) % 4);
        assertThat(await(last.delete(NAME, AWAIT_TIMEOUT))).isInstanceOf(Deleted.class);
        assertThat(await(last.deleteTable(TABLE, AWAIT_TIMEOUT))).isInstanceOf(Deleted.class);
      }
      awaitFilesWithOld(0);
    }
  }

  @Test
  void aReusedNameIsNotReportedFreeWhenTheLookupFails() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(2, 1, Map.of())) {
      RingoClient node = cluster.client(0);
      await(node.create(NAME, CREATE));
      await(cluster.table(0, TABLE).create());
      await(Services.of(cluster.system(2)).member().catalog().sync(AWAIT_TIMEOUT));
      Runnable resume = cluster.suspend(2, "ringo-metadata-log");
      assertThat(await(node.delete(NAME, AWAIT_TIMEOUT))).isInstanceOf(Deleted.class);
      assertThat(await(node.deleteTable(TABLE, AWAIT_TIMEOUT))).isInstanceOf(Deleted.class);
      await(node.create(NAME, CREATE));
      await(cluster.table(0, TABLE).create());
      put(node, "new");

      RingoClient member = cluster.client(2);
      GetOptions brief = GetOptions.within(Duration.ofSeconds(2));
      List<CompletionStage<?>> reads =
          List.of(
              member.get(NAME, bytes("k"), brief),
              member.table(TABLE).withGets(brief).fetch(bytes("k")));
      for (CompletionStage<?> read : reads) {
        assertThat(((FailedResult) await(read)).failure().reason())
            .isIn(Reason.UNAVAILABLE, Reason.TIMEOUT);
      }
      resume.run();
      assertOnlyValue(get(member), "new");
    }
  }

  @Test
  void aMemberWithoutALeaseWaitsAndThenUsesTheSuccessor() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 1, Map.of())) {
      RingoClient node = cluster.client(0);
      RingoClient member = cluster.client(1);
      Table<byte[], byte[]> table = cluster.table(1, TABLE);
      byte[] key = bytes("k");
      await(member.create(NAME, CREATE.withReplicas(1).withPolicy(PolicyChange.MARK_BUCKET)));
      await(table.create());
      await(table.put(key, bytes(OLD)));
      Runnable resume = cluster.suspend(1, "ringo-metadata-log");
      await(node.delete(NAME, AWAIT_TIMEOUT));
      await(node.create(NAME, CREATE.withReplicas(1)));
      EntryId id =
          ((PutResult.Stored)
                  await(node.put(NAME, key, bytes("new"), PutOptions.within(AWAIT_TIMEOUT))))
              .entry();

      CompletionStage<ValuesResult<Value>> version =
          member.getVersion(NAME, key, id, GetOptions.within(AWAIT_TIMEOUT));
      List<CompletionStage<WriteResult>> writes =
          IntStream.range(0, 20).mapToObj(i -> table.put(key, bytes("v" + i))).toList();
      assertReason(
          await(table.withGets(GetOptions.within(Duration.ofMillis(300))).fetch(key)),
          Reason.UNAVAILABLE);
      assertThat(writes).noneMatch(write -> write.toCompletableFuture().isDone());
      resume.run();

      assertOnlyValue(await(version), "new");
      assertThat(await(RequestSender.all(writes))).hasOnlyElementsOfType(Written.class);
      assertThat(((FetchResult.Present<byte[]>) await(table.fetch(key))).value())
          .isEqualTo(bytes("v19"));
    }
  }

  /**
   * The end of a lock depends on the clocks of a majority of the nodes, which are read again after
   * a join.
   */
  @Test
  @Tag("nightly")
  void aLockIsGivenAsTheReasonAlsoRightAfterAJoin() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      RingoClient member = cluster.client(0);
      assertThat(await(member.create(NAME, CREATE))).isInstanceOf(Created.class);
      PolicyChange lock = PolicyChange.lock(Instant.now().plus(Duration.ofDays(1)));
      await(member.changePolicy(NAME, List.of(lock), AWAIT_TIMEOUT));

      RingoClient second = cluster.client(cluster.join());
      assertThat(await(second.changePolicy(NAME, List.of(), AWAIT_TIMEOUT)))
          .isInstanceOfSatisfying(
              PolicyResult.Found.class, found -> assertThat(found.now()).isPresent());
      cluster.join();
      assertRefused(member.delete(NAME, AWAIT_TIMEOUT), Reason.LOCKED);
    }
  }

  private List<NodeDirectory> join(LocalCluster cluster) throws IOException {
    List<NodeDirectory> directories =
        List.of(
            NodeDirectory.create(root, NodeId.random()),
            NodeDirectory.create(root, NodeId.random()),
            NodeDirectory.create(root, NodeId.random()));
    directories.forEach(cluster::join);
    return directories;
  }

  private static void put(RingoClient client, String value) throws Exception {
    assertThat(await(client.put(NAME, bytes("k"), bytes(value), PutOptions.within(AWAIT_TIMEOUT))))
        .isInstanceOf(Stored.class);
  }

  private static ValuesResult<Value> get(RingoClient client) throws Exception {
    return await(client.get(NAME, bytes("k"), GetOptions.within(AWAIT_TIMEOUT)));
  }

  private static void assertRefused(CompletionStage<DeleteResult> deletion, Reason reason)
      throws Exception {
    assertThat(await(deletion))
        .isInstanceOfSatisfying(NotDeleted.class, refused -> assertReason(refused, reason));
  }

  private static void assertOnlyValue(ValuesResult<Value> result, String value) {
    assertThat(result)
        .isInstanceOfSatisfying(
            Found.class,
            found ->
                assertThat(((Found<Value>) result).values())
                    .extracting(Value::bytes)
                    .containsExactly(bytes(value)));
  }

  private static void assertReason(Object result, Reason reason) {
    assertThat(result)
        .isInstanceOfSatisfying(
            FailedResult.class, failed -> assertThat(failed.failure().reason()).isEqualTo(reason));
  }

  /** Waits until exactly this number of nodes have a file with the old value. */
  private void awaitFilesWithOld(int nodes) {
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        // Files may be deleted while the test reads them.
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .until(() -> nodesWithOld() == nodes);
  }

  private long nodesWithOld() throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .filter(
              file ->
                  file.toString().contains("/" + ChunkId.DIRECTORY_PREFIX)
                      || file.toString().contains("/" + ChunkId.TABLE_PREFIX))
          .filter(DeletedTest::hasOld)
          .map(file -> root.relativize(file).getName(0))
          .distinct()
          .count();
    }
  }

  private static boolean hasOld(Path file) {
    try {
      return Files.isRegularFile(file) && StoredBytes.recoverable(file).contains(OLD);
    } catch (IOException e) {
      // The file was deleted meanwhile.
      return false;
    }
  }
}
