package dev.ringo.bucket;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.client.internal.LocalCluster;
import dev.ringo.embedded.Services;
import dev.ringo.entity.PutBatch;
import dev.ringo.format.BlobRef;
import dev.ringo.format.ByteArrays;
import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.format.ValueDigest;
import dev.ringo.model.FailedResult;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.Upload;
import dev.ringo.objects.WriteOptions;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.request.object.Content;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A hold or a lock is acknowledged after a write has read the policy, and before its append. */
@Tag("system")
@Order(0)
final class LateHoldTest {

  private static final String KEY = "key";
  private static final Content NEW = Content.of(bytes("new"));
  private static final PolicyChange HOLD = PolicyChange.hold(bytes(KEY), true);
  private static final String REFUSAL = "during this write";

  private static LocalCluster cluster;
  private static ObjectStore store;
  private Bucket bucket;
  private ObjectVersion original;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.shared();
    store = Services.of(cluster.system(0)).objects().within(AWAIT_TIMEOUT);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private void create(PolicyChange... settings) throws Exception {
    DomainName name = DomainName.of("late-hold-" + UUID.randomUUID());
    await(store.buckets().create(name, List.of(settings)));
    bucket = await(store.buckets().find(name));
    await(store.put(bucket, KEY, Content.EMPTY, Metadata.NONE, WriteOptions.DEFAULT));
    original = current().orElseThrow();
  }

  private Optional<ObjectVersion> current() throws Exception {
    return await(store.log().describe(bucket.name(), bytes(KEY), Optional.empty()));
  }

  private void change(PolicyChange change) throws Exception {
    FailedResult.orThrow(
        await(
            Services.of(cluster.system(1))
                .client()
                .changePolicy(bucket.name(), List.of(change), AWAIT_TIMEOUT)));
  }

  private static CompletionStage<?> overwrite(ObjectWriter writer) {
    return writer.addVersion(NEW, Metadata.NONE, Attributes.of(EntryKind.VALUE), Optional.empty());
  }

  private void assertRefused(CompletionStage<?> write) throws Exception {
    assertThatThrownBy(() -> await(write)).hasMessageContaining(REFUSAL);
    assertThat(current()).contains(original);
  }

  @Test
  void aHoldStopsAnOverwriteAndADeletionOfOnlyItsKey() throws Exception {
    create();
    ObjectWriter held = await(store.remover(bucket, KEY, true));
    ObjectWriter other = await(store.remover(bucket, "other", true));
    change(HOLD);

    assertRefused(overwrite(held));
    assertRefused(held.deleteUnversioned());
    await(overwrite(other));
    change(PolicyChange.hold(bytes(KEY), false));
    await(held.deleteUnversioned());
    assertThat(current()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRenewedLockStopsAnOverwriteButNoLaterPutOfANewKey(boolean isCompliance) throws Exception {
    Function<Instant, PolicyChange> lock =
        isCompliance ? PolicyChange::complianceLock : PolicyChange::lock;
    create(lock.apply(Instant.now().minusSeconds(3600)));
    ObjectWriter writer = await(store.remover(bucket, KEY, true));
    change(lock.apply(Instant.now().plusSeconds(3600)));

    assertRefused(overwrite(writer));
    await(store.put(bucket, "other", NEW, Metadata.NONE, WriteOptions.DEFAULT));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHoldStopsTheRemovalOfAVersion(boolean isVersioned) throws Exception {
    create(Bucket.versioningChange(isVersioned));
    assertRefused(
        holdDuring(options -> store.delete(bucket, KEY, Optional.of(original.id()), options)));
  }

  @Test
  void aHoldStopsAMarkerThatReplacesTheNullVersion() throws Exception {
    create(Bucket.versioningChange(false));
    assertRefused(holdDuring(options -> store.delete(bucket, KEY, Optional.empty(), options)));
  }

  @Test
  void aHoldStopsTheCompletionOfAnUpload() throws Exception {
    create();
    MultipartUploads uploads = store.uploads(bucket);
    Upload upload = await(uploads.index().require(KEY, await(uploads.create(KEY, Metadata.NONE))));
    var etags = new TreeMap<>(Map.of(1, await(uploads.putPart(upload, 1, NEW, Attributes.NONE))));
    assertRefused(
        holdDuring(
            options ->
                uploads.complete(
                    KEY, upload.id(), etags, (any, parts) -> Attributes.NONE, options)));
  }

  @Test
  void aHoldLetsANewVersionPass() throws Exception {
    create(Bucket.versioningChange(true));
    await(holdDuring(options -> store.put(bucket, KEY, NEW, Metadata.NONE, options)));
    assertThat(current().orElseThrow().size()).isEqualTo(NEW.length());
  }

  @Test
  void aHoldIsNotAcknowledgedWhileAnEarlierEntryMayStillCommit() throws Exception {
    create();
    Services services = Services.of(cluster.system(0));
    ValueDigest digest = new ValueDigest();
    digest.add(ByteBuffer.allocate(10));
    EntryId id = EntryId.at(Instant.now().getEpochSecond());
    // The replicas wait for this blob, which no node has.
    BlobRef blob = digest.describe(id);
    byte[] entry = ByteArrays.concat(List.of(blob.metadataFrame(), blob.frame(id, bytes(KEY))));
    services
        .owners()
        .tell(
            new PutBatch(
                1,
                ChunkId.of(0, bucket.name()),
                false,
                Origin.WRITER,
                entry,
                cluster.system(0).deadLetters()));

    assertThat(
            await(
                services
                    .client()
                    .changePolicy(bucket.name(), List.of(HOLD), Duration.ofSeconds(3))))
        .isInstanceOfSatisfying(
            FailedResult.class,
            it -> assertThat(it.failure().message()).contains("may still take effect"));

    change(PolicyChange.hold(bytes(KEY), false));
    FailedResult.orThrow(await(services.client().delete(bucket.name(), AWAIT_TIMEOUT)));
  }

  /** Blocks a write in its condition until the hold is acknowledged. */
  private CompletionStage<?> holdDuring(Function<WriteOptions, CompletionStage<?>> write)
      throws Exception {
    CompletableFuture<Void> checking = new CompletableFuture<>();
    CompletableFuture<Void> held =
        new CompletableFuture<Void>().orTimeout(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    WriteOptions blocking =
        WriteOptions.DEFAULT.withCondition(
            any -> {
              checking.complete(null);
              held.join();
            });
    CompletionStage<?> result =
        CompletableFuture.completedFuture(blocking).thenComposeAsync(write::apply);
    await(checking);
    change(HOLD);
    held.complete(null);
    return result;
  }
}
