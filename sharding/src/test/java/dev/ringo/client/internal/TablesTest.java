package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.japi.pf.PFBuilder;
import akka.stream.javadsl.Sink;
import dev.ringo.client.Table;
import dev.ringo.embedded.Services;
import dev.ringo.entity.TableStatus;
import dev.ringo.entity.TableWrite;
import dev.ringo.entity.TableWritten;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult;
import dev.ringo.model.CreateTableResult.TableCreated;
import dev.ringo.model.CreateTableResult.TableExists;
import dev.ringo.model.CreateTableResult.TableNotCreated;
import dev.ringo.model.DeleteResult;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.FetchResult.Absent;
import dev.ringo.model.FetchResult.NotFetched;
import dev.ringo.model.FetchResult.Present;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.ReadException;
import dev.ringo.model.SizeResult;
import dev.ringo.model.TableChange;
import dev.ringo.model.TableCursor;
import dev.ringo.model.TableItem;
import dev.ringo.model.TableOptions;
import dev.ringo.model.UpdateResult;
import dev.ringo.model.UpdateResult.NotUpdated;
import dev.ringo.model.UpdateResult.Updated;
import dev.ringo.model.ValueResult;
import dev.ringo.model.WriteResult;
import dev.ringo.model.WriteResult.Conflict;
import dev.ringo.model.WriteResult.NotWritten;
import dev.ringo.model.WriteResult.Written;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Operations on tables. Three members hold the replicas, and a fourth only uses them. */
@Order(0)
final class TablesTest {

  @AutoClose private static LocalCluster cluster;
  private static Table<byte[], byte[]> table;

  @BeforeAll
  static void start() throws Exception {
    cluster = LocalCluster.shared();
    table = create("map");
  }

  private static Table<byte[], byte[]> create(String name) throws Exception {
    DomainName domain = DomainName.of(name);
    TableOptions options = TableOptions.within(AWAIT_TIMEOUT).withPartitions(4);
    assertThat(await(cluster.client(3).table(domain).create(options)))
        .isEqualTo(new TableCreated(4, 3));
    return cluster.table(3, domain);
  }

  private static long put(String key, String value) throws Exception {
    return ((Written) await(table.put(bytes(key), bytes(value)))).version();
  }

  private static String get(String key) throws Exception {
    ValueResult.Found<byte[]> found =
        (ValueResult.Found<byte[]>) await(table.getOrDefault(bytes(key), bytes("none")));
    return new String(found.value(), StandardCharsets.UTF_8);
  }

  @Test
  void theLastValueIsFoundUntilItIsDeleted() throws Exception {
    assertThat(await(table.fetch(bytes("a")))).isInstanceOf(Absent.class);
    long first = put("a", "1");
    long second = put("a", "2");
    assertThat(second).isGreaterThan(first);
    Present<byte[]> present = (Present<byte[]>) await(table.fetch(bytes("a")));
    assertThat(present.version()).isEqualTo(second);
    assertThat(present.value()).isEqualTo(bytes("2"));
    assertThat(await(table.delete(bytes("a")))).isInstanceOf(Written.class);
    assertThat(await(table.fetch(bytes("a")))).isInstanceOf(Absent.class);
    assertThat(get("a")).isEqualTo("none");
  }

  @Test
  void conditionsAreEnforced() throws Exception {
    byte[] key = bytes("c");
    long first = ((Written) await(table.putIfAbsent(key, bytes("1")))).version();
    assertThat(await(table.putIfAbsent(key, bytes("2")))).isEqualTo(new Conflict(first));
    long second = ((Written) await(table.compareAndSet(key, first, bytes("3")))).version();
    assertThat(await(table.compareAndSet(key, first, bytes("4")))).isEqualTo(new Conflict(second));
    assertThat(await(table.compareAndDelete(key, first))).isEqualTo(new Conflict(second));
    assertThat(get("c")).isEqualTo("3");
    assertThat(await(table.compareAndDelete(key, second))).isInstanceOf(Written.class);
    assertThat(await(table.compareAndSet(key, second, bytes("5")))).isEqualTo(new Conflict(0));
    assertThat(await(table.putIfAbsent(key, bytes("6")))).isInstanceOf(Written.class);
  }

  @Test
  void updatesOfAllMembersAddUp() throws Exception {
    List<CompletionStage<UpdateResult<byte[]>>> updates = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      updates.add(
          cluster.table(i % 4, table.name()).update(bytes("sum"), bytes("0"), TablesTest::plusOne));
    }
    for (CompletionStage<UpdateResult<byte[]>> update : updates) {
      assertThat(await(update)).isInstanceOf(Updated.class);
    }
    assertThat(get("sum")).isEqualTo("200");
  }

  @Test
  void aFunctionThatReturnsNullFailsOnlyItsOwnUpdate() throws Exception {
    CompletionStage<UpdateResult<byte[]>> wrong =
        table.update(bytes("n"), bytes("0"), value -> null);
    CompletionStage<UpdateResult<byte[]>> right =
        table.update(bytes("n"), bytes("0"), TablesTest::plusOne);
    assertThat(wrong.toCompletableFuture()).failsWithin(AWAIT_TIMEOUT);
    assertThat(await(right)).isInstanceOf(Updated.class);
    assertThat(get("n")).isEqualTo("1");
  }

  /** Otherwise queued updates of an unwritable key would complete long after their deadlines. */
  @Test
  void anExpiredUpdateDoesNotStart() throws Exception {
    byte[] key = bytes("late");
    CompletionStage<UpdateResult<byte[]>> first =
        table.update(key, bytes("0"), TablesTest::plusOne);
    UpdateResult<byte[]> late =
        await(
            table
                .withWriteTimeout(Duration.ofNanos(1))
                .update(
                    key,
                    bytes("0"),
                    value -> {
                      throw new IllegalStateException("it has begun");
                    }));
    assertThat(((NotUpdated<byte[]>) late).failure().reason()).isEqualTo(Reason.TIMEOUT);
    assertThat(await(first)).isInstanceOf(Updated.class);
  }

  static byte[] plusOne(byte[] number) {
    return bytes(
        Integer.toString(1 + Integer.parseInt(new String(number, StandardCharsets.UTF_8))));
  }

  record Session(String user, int visits) {

    Session next() {
      return new Session(user, visits + 1);
    }
  }

  @Test
  void keysAndValuesMayBeOfAnApplicationsTypes() throws Exception {
    Table<String, Session> sessions =
        cluster.client(3).table("sessions", Codec.utf8(), Codec.json(Session.class));
    assertThat(await(sessions.create())).isInstanceOf(TableCreated.class);
    Session first = new Session("ann", 1);
    assertThat(await(sessions.get("a"))).isEqualTo(new ValueResult.Missing<>());
    assertThat(await(sessions.getOrDefault("a", first))).isEqualTo(new ValueResult.Found<>(first));
    long version = ((Written) await(sessions.put("a", first))).version();
    assertThat(await(sessions.fetch("a"))).isEqualTo(new Present<>(version, first));
    Updated<Session> updated = (Updated<Session>) await(sessions.update("a", first, Session::next));
    assertThat(updated.value()).isEqualTo(new Session("ann", 2));
    assertThat(await(sessions.compareAndSet("a", updated.version(), first)))
        .isInstanceOf(Written.class);
    Session initial = new Session("bob", 0);
    await(sessions.update("b", initial, Session::next));
    assertThat(await(sessions.putAll(List.of(Map.entry("c", initial)))))
        .allMatch(Written.class::isInstance);
    assertThat(await(sessions.entries().runWith(Sink.seq(), cluster.system(3))))
        .extracting(TableItem::key, TableItem::value)
        .containsExactlyInAnyOrder(
            tuple("a", first), tuple("b", initial.next()), tuple("c", initial));
    assertThat(await(sessions.keys().runWith(Sink.seq(), cluster.system(3))))
        .containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void aCodecErrorGivesAFailedResult() throws Exception {
    Table<String, Session> sessions =
        cluster.client(3).table(create("texts").name(), Codec.utf8(), Codec.json(Session.class));
    Session session = new Session("ann", 1);
    assertThat(((NotWritten) await(sessions.put("\ud800", session))).failure().reason())
        .isEqualTo(Reason.INVALID);
    assertThat(((NotFetched<Session>) await(sessions.fetch("\ud800"))).failure().reason())
        .isEqualTo(Reason.INVALID);

    Table<byte[], byte[]> bytes = cluster.table(3, sessions.name());
    assertThat(await(bytes.put(bytes("text"), bytes("no JSON")))).isInstanceOf(Written.class);
    assertThat(((ValueResult.Failed<Session>) await(sessions.get("text"))).failure().reason())
        .isEqualTo(Reason.UNDECODABLE);
    assertThat(
            ((NotUpdated<Session>) await(sessions.update("text", session, Session::next)))
                .failure()
                .reason())
        .isEqualTo(Reason.UNDECODABLE);
    assertThatThrownBy(() -> await(sessions.entries().runWith(Sink.ignore(), cluster.system(3))))
        .cause()
        .isInstanceOfSatisfying(
            ReadException.class,
            failed -> assertThat(failed.failure().reason()).isEqualTo(Reason.UNDECODABLE));
    assertThat(await(sessions.keys().runWith(Sink.seq(), cluster.system(3))))
        .containsExactly("text");
  }

  @Test
  void theOwnerReportsWhichEntriesItHadBefore() {
    EntryId id = EntryId.at(Instant.now().getEpochSecond());
    byte[] entry = Frame.encode(id, 0, bytes("equal"), bytes("1"));
    byte[] twice = ByteBuffer.allocate(2 * entry.length).put(entry).put(entry).array();
    long[] conditions = {TableWrite.ALWAYS, TableWrite.ABSENT};
    TestProbe<TableWritten> probe = TestProbe.create(cluster.system(0));
    Services.of(cluster.system(0))
        .owners()
        .tell(new TableWrite(1, ChunkId.of(0, table.name()), twice, conditions, probe.ref()));
    TableWritten written = probe.receiveMessage(AWAIT_TIMEOUT);
    assertThat(written.statuses()).containsOnly(TableStatus.STORED);
    assertThat(written.isDuplicate(0)).isFalse();
    assertThat(written.isDuplicate(1)).isTrue();
  }

  @Test
  void aVersionOfADeletedTableIsInvalidInItsSuccessor() throws Exception {
    Table<byte[], byte[]> first = create("renewed");
    byte[] key = bytes("lock");
    long before = ((Written) await(first.put(key, bytes("a")))).version();
    assertThat(await(cluster.client(3).deleteTable(first.name(), AWAIT_TIMEOUT)))
        .isInstanceOf(DeleteResult.Deleted.class);

    Table<byte[], byte[]> next = create("renewed");
    long version = ((Written) await(next.put(key, bytes("b")))).version();
    assertThat(version).isGreaterThan(before);
    assertThat(await(next.compareAndSet(key, before, bytes("c")))).isEqualTo(new Conflict(version));
    assertThat(((Present<byte[]>) await(next.fetch(key))).version()).isEqualTo(version);
    assertThat(await(next.entries().runWith(Sink.head(), cluster.system(3))).version())
        .isEqualTo(version);
    assertThat(await(next.watch(key, 0).runWith(Sink.head(), cluster.system(3))).version())
        .isEqualTo(version);
    assertThat(await(next.watch(TableCursor.START).runWith(Sink.head(), cluster.system(3))))
        .isInstanceOfSatisfying(
            TableChange.Put.class, put -> assertThat(put.version()).isEqualTo(version));
    assertThat(await(next.compareAndSet(key, version, bytes("c")))).isInstanceOf(Written.class);
  }

  @Test
  void manyAreSetAndOverwrittenAndStillFound() throws Exception {
    for (int round = 0; round < 20; round++) {
      List<Map.Entry<byte[], byte[]>> entries = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        entries.add(Map.entry(bytes("m" + i), bytes(round + "-" + i)));
      }
      assertThat(await(table.putAll(entries))).hasSize(100).allMatch(Written.class::isInstance);
    }
    for (int i = 0; i < 100; i++) {
      assertThat(get("m" + i)).isEqualTo("19-" + i);
    }
  }

  @Test
  void allEntriesAreStreamedAndCounted() throws Exception {
    Table<byte[], byte[]> streamed = create("streamed");
    List<Map.Entry<byte[], byte[]>> entries = new ArrayList<>();
    Map<String, Integer> expected = new HashMap<>();
    for (int i = 0; i < 500; i++) {
      entries.add(Map.entry(bytes("s" + i), new byte[2_000 + i]));
      expected.put("s" + i, 2_000 + i);
    }
    assertThat(await(streamed.putAll(entries))).allMatch(Written.class::isInstance);
    await(streamed.delete(bytes("s7")));
    expected.remove("s7");
    Map<String, Integer> found = new HashMap<>();
    await(
        streamed
            .entries()
            .runForeach(
                item ->
                    found.put(new String(item.key(), StandardCharsets.UTF_8), item.value().length),
                cluster.system(3)));
    assertThat(found).isEqualTo(expected);
    List<byte[]> keys = await(streamed.keys().runWith(Sink.seq(), cluster.system(3)));
    assertThat(keys).hasSize(499);
    assertThat(await(streamed.size())).isEqualTo(new SizeResult.Size(499));
  }

  @Test
  void anyReplicaServesAReadIfAllowed() throws Exception {
    put("any", "1");
    GetOptions any = GetOptions.within(AWAIT_TIMEOUT).withRead(GetOptions.Read.ANY);
    for (int member = 0; member < 4; member++) {
      Table<byte[], byte[]> there = cluster.table(member, table.name()).withGets(any);
      Awaitility.await()
          .atMost(AWAIT_TIMEOUT)
          .until(() -> await(there.fetch(bytes("any"))) instanceof Present);
      LongAdder gets = Services.of(cluster.system(member)).meter().totals().gets();
      long before = gets.sum();
      await(there.fetch(bytes("any")));
      assertThat(gets.sum()).isGreaterThan(before);
    }
  }

  @Test
  void domainsAndTablesShareOneNamespace() throws Exception {
    DomainName domain = cluster.create("domain", CreateOptions.within(AWAIT_TIMEOUT));
    TableOptions options = TableOptions.within(AWAIT_TIMEOUT);
    assertThat(await(cluster.client(0).table(domain).create(options)))
        .isInstanceOfSatisfying(
            TableNotCreated.class,
            not -> assertThat(not.failure().reason()).isEqualTo(Reason.OTHER_KIND));
    assertThat(await(cluster.client(0).create(table.name(), CreateOptions.within(AWAIT_TIMEOUT))))
        .isInstanceOf(CreateResult.CreateFailed.class);
    assertThat(await(cluster.client(0).table(table.name()).create(options)))
        .isEqualTo(new TableExists(4, 3));
    WriteResult put = await(cluster.table(3, domain).put(bytes("k"), bytes("v")));
    assertThat(((NotWritten) put).failure().reason()).isEqualTo(Reason.OTHER_KIND);
    PutResult toTable =
        await(
            cluster
                .client(3)
                .put(table.name(), bytes("k"), bytes("v"), PutOptions.within(AWAIT_TIMEOUT)));
    assertThat(toTable).isInstanceOf(PutResult.NotStored.class);
  }

  @Test
  void aMissingTableIsReportedAsSuch() throws Exception {
    Table<byte[], byte[]> missing = cluster.table(3, DomainName.of("missing"));
    assertThat(await(missing.fetch(bytes("k"))))
        .isInstanceOfSatisfying(
            NotFetched.class,
            not -> assertThat(not.failure().reason()).isEqualTo(Reason.NO_SUCH_DOMAIN));
    CompletionStage<Reason> listed =
        missing
            .entries()
            .map(item -> Reason.INVALID)
            .recover(
                new PFBuilder<Throwable, Reason>()
                    .match(ReadException.class, broken -> broken.failure().reason())
                    .build())
            .runWith(Sink.head(), cluster.system(3));
    assertThat(await(listed)).isEqualTo(Reason.NO_SUCH_DOMAIN);
  }

  @Test
  void aValueThatIsTooLongIsRefused() throws Exception {
    WriteResult put = await(table.put(bytes("long"), new byte[2 * 1024 * 1024]));
    assertThat(((NotWritten) put).failure().reason()).isEqualTo(Reason.INVALID);
  }
}
