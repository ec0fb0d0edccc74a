package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.DispatcherSelector;
import akka.japi.Pair;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.client.Domain;
import dev.ringo.client.RingoClient;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.format.EntryId;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.DomainEntry;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.ReadException;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.Value;
import dev.ringo.model.ValueLimits;
import dev.ringo.model.ValueResult;
import dev.ringo.model.ValuesResult.Found;
import dev.ringo.request.RequestSender;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.blob.IncomingBlob;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member without a disk, and a node with one. */
@Tag("system")
final class BlobsTest {

  private static final int MAX_IN_MEMORY = 1_500_000;

  @TempDir private static Path root;

  @AutoClose private static LocalCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = LocalCluster.start(0, 1, Map.of("ringo.client.max-reply-bytes", MAX_IN_MEMORY));
    cluster.join(NodeDirectory.create(root, NodeId.random()));
  }

  private static byte[] value(int length) {
    byte[] value = new byte[length];
    new Random(length).nextBytes(value);
    return value;
  }

  private static Domain<byte[], byte[]> domain(int member, DomainName name) {
    return cluster
        .client(member)
        .domain(name)
        .withPuts(PutOptions.within(AWAIT_TIMEOUT))
        .withGets(GetOptions.within(AWAIT_TIMEOUT));
  }

  @Test
  void theLongestValueOfAMemberWithoutADiskIsReadThroughANodeWithOne() throws Exception {
    DomainName name = cluster.create("pieces", CreateOptions.within(AWAIT_TIMEOUT));
    byte[] value = value(ValueLimits.MAX_INLINE);
    assertThat(await(domain(0, name).put(bytes("k"), value))).isInstanceOf(Stored.class);
    Domain<byte[], byte[]> throughDisk = domain(1, name);
    assertThat(((Found<byte[]>) await(throughDisk.get(bytes("k")))).values())
        .containsExactly(value);
    List<DomainEntry<byte[], byte[]>> entries =
        await(throughDisk.entries().runWith(Sink.seq(), cluster.system(1)));
    assertThat(entries).extracting(DomainEntry::value).containsExactly(value);
  }

  @Test
  void aStreamReportsAnOversizedValueAndWhereToResume() throws Exception {
    DomainName name = cluster.create("long", CreateOptions.within(AWAIT_TIMEOUT));
    Domain<byte[], byte[]> domain = domain(1, name);
    await(domain.put(bytes("k"), value(MAX_IN_MEMORY + 1)));
    await(domain.put(bytes("k"), bytes("next")));
    assertThatThrownBy(() -> await(domain.entries().runWith(Sink.seq(), cluster.system(1))))
        .cause()
        .isInstanceOf(ReadException.class)
        .hasMessageContaining("ringo.client.max-reply-bytes")
        .hasMessageMatching(".*resume from 0:3:[0-9a-f]{8} to skip it");
    assertThat(await(domain.entries(new ScanCursor(0, 3)).runWith(Sink.seq(), cluster.system(1))))
        .extracting(DomainEntry::value)
        .containsExactly(bytes("next"));
  }

  private static List<Path> filesOfLength(int length) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(path -> path.toFile().length() == length).toList();
    }
  }

  @Test
  void aRefusedPutLeavesNoFile() throws Exception {
    DomainName name = cluster.create("refused", CreateOptions.within(AWAIT_TIMEOUT));
    PutOptions once = PutOptions.within(AWAIT_TIMEOUT).withIdempotencyKey("once");
    await(cluster.client(1).put(name, bytes("k"), bytes("first"), once));

    assertThat(await(cluster.client(1).put(name, bytes("k"), value(400_002), once)))
        .isInstanceOf(PutResult.NotStored.class);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .until(() -> filesOfLength(400_002).isEmpty());
  }

  @Test
  void anUnavailableBlobIsRetriedUntilTheTimeout() throws Exception {
    DomainName name = cluster.create("away", CreateOptions.within(AWAIT_TIMEOUT));
    byte[] value = value(400_001);
    await(domain(1, name).put(bytes("k"), value));
    // The received file is deleted a moment after the put.
    Path file =
        Awaitility.await()
            .atMost(AWAIT_TIMEOUT)
            .ignoreExceptions()
            .until(() -> filesOfLength(value.length), files -> files.size() == 1)
            .get(0);
    Path away = Files.move(file, root.resolve("away"));
    CompletionStage<ValueResult<byte[]>> patient = domain(0, name).getFirst(bytes("k"));
    Domain<byte[], byte[]> brief =
        domain(0, name).withGets(GetOptions.within(Duration.ofSeconds(2)));
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(
            () -> (FailedResult) await(brief.getFirst(bytes("k"))),
            failed -> failed.failure().reason() == Reason.UNAVAILABLE);
    Files.move(away, file);
    assertThat(((ValueResult.Found<byte[]>) await(patient)).value()).isEqualTo(value);
  }

  @Test
  void aCancelledReadReleasesItsBudget() throws Exception {
    DomainName name = cluster.create("cancelled", CreateOptions.within(AWAIT_TIMEOUT));
    await(domain(1, name).put(bytes("k"), value(MAX_IN_MEMORY)));
    RingoClient client = cluster.client(0);
    GetOptions options = GetOptions.within(AWAIT_TIMEOUT);
    Value value =
        ((Found<Value>) await(client.getFirst(name, bytes("k"), options))).values().get(0);
    client.bytes(value, options).toCompletableFuture().cancel(false);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> await(client.bytes(value, options)) instanceof ValueResult.Found);
  }

  @Test
  void aStreamKeepsTheValuesOfAKeyInTheirOrder() throws Exception {
    Domain<byte[], byte[]> domain =
        domain(1, cluster.create("order", CreateOptions.within(AWAIT_TIMEOUT)));
    List<byte[]> values = List.of(value(1_000_000), bytes("short"), value(300_000), bytes("last"));
    await(
        Source.from(values)
            .map(value -> Pair.create(bytes("k"), value))
            .via(domain.puts())
            .runWith(Sink.ignore(), cluster.system(1)));
    assertThat(await(domain.values(bytes("k")).runWith(Sink.seq(), cluster.system(1))))
        .containsExactlyElementsOf(values);
  }

  @Test
  void blobPutsOnASlowDiskRespectClientLimitsAndTimeouts() throws Exception {
    DomainName name = cluster.create("queued", CreateOptions.within(AWAIT_TIMEOUT));
    Executor disk =
        cluster
            .system(1)
            .dispatchers()
            .lookup(DispatcherSelector.fromConfig("ringo.value.dispatcher"));
    CompletableFuture<Void> isFast = new CompletableFuture<>();
    IntStream.range(0, 100).forEach(thread -> disk.execute(isFast::join));
    byte[] value = value(300_000);
    PutOptions brief = PutOptions.within(Duration.ofNanos(1));
    List<CompletionStage<PutResult>> puts =
        IntStream.range(0, 100)
            .mapToObj(i -> cluster.client(1).put(name, bytes("k"), value, brief))
            .toList();
    isFast.complete(null);
    assertThat(await(RequestSender.all(puts)))
        .extracting(result -> ((FailedResult) result).failure().reason())
        .startsWith(Reason.TIMEOUT)
        .endsWith(Reason.BUSY);
  }

  /** It does not know the new domain's internal name yet. */
  @Test
  @Tag("nightly")
  void aNodeThatHasJustJoinedPutsABlobIntoADomainThatWasRecreated() throws Exception {
    try (LocalCluster young = LocalCluster.start(0, 1, Map.of())) {
      young.join(NodeDirectory.create(root, NodeId.random()));
      CreateOptions one = CreateOptions.within(AWAIT_TIMEOUT).withReplicas(1);
      DomainName name = young.create("recreated", one);
      await(young.client(0).delete(name, AWAIT_TIMEOUT));
      young.create("recreated", one);
      young.join(NodeDirectory.create(root, NodeId.random()));
      IncomingBlob value = young.client(2).receive(name);
      value.add(ByteBuffer.wrap(value(300_000)));
      assertThat(
              await(
                  young
                      .client(2)
                      .put(name, bytes("k"), value.finish(), PutOptions.within(AWAIT_TIMEOUT))))
          .isInstanceOf(Stored.class);
    }
  }

  /** A restarted node expires an idempotency key by the time in its entry's id. */
  @Test
  void aBlobIsDatedByTheEndOfItsUpload() throws Exception {
    DomainName name = cluster.create("slow upload", CreateOptions.within(AWAIT_TIMEOUT));
    long now = Instant.now().getEpochSecond();
    IncomingBlob upload =
        Services.of(cluster.system(1))
            .local()
            .blobs()
            .orElseThrow()
            .files()
            .receive(EntryId.at(now - 3600));
    upload.add(ByteBuffer.wrap(value(300_000)));
    PutOptions options = PutOptions.within(AWAIT_TIMEOUT).withIdempotencyKey("once");
    PutResult result = await(cluster.client(1).put(name, bytes("k"), upload.finish(), options));
    assertThat(((PutResult.Stored) result).entry().seconds()).isGreaterThanOrEqualTo(now);
  }
}
