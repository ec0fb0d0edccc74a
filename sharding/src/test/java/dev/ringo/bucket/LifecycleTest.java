package dev.ringo.bucket;

import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.internal.LocalCluster;
import dev.ringo.embedded.Services;
import dev.ringo.format.Metadata;
import dev.ringo.metadata.clock.TrustedTime;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.Lifecycle;
import dev.ringo.objects.Retention;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.WriteOptions;
import dev.ringo.request.object.Content;
import dev.ringo.retention.LifecycleRule;
import dev.ringo.retention.LifecycleRule.Current;
import dev.ringo.retention.LifecycleRule.Filter;
import dev.ringo.retention.LifecycleRule.Noncurrent;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.TreePMap;

/**
 * Lifecycle passes at chosen times. The buckets have no rules themselves, so no other pass runs.
 */
@Tag("system")
@Order(0)
final class LifecycleTest {

  private static final Duration DAY = Duration.ofDays(1);
  private static final Filter ALL = filter("", Map.of());
  private static final Current AFTER_TEN = new Current(10, Optional.empty(), false);

  private static LocalCluster cluster;
  private static ObjectStore store;
  private Bucket bucket;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.shared();
    store = Services.of(cluster.system(0)).objects().within(LocalCluster.AWAIT_TIMEOUT);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Filter filter(String prefix, Map<String, String> tags) {
    return new Filter(prefix, TreePMap.from(tags), Optional.empty(), Optional.empty());
  }

  private void create(PolicyChange... settings) throws Exception {
    DomainName name = DomainName.of("lifecycle-" + UUID.randomUUID());
    await(store.buckets().create(name, List.of(settings)));
    bucket = await(store.buckets().find(name));
  }

  private VersionId put(String key, int daysAgo) throws Exception {
    return await(startPut(key, daysAgo));
  }

  private CompletionStage<VersionId> startPut(String key, int daysAgo) {
    return store.put(
        bucket,
        key,
        Content.of(new byte[1]),
        Attributes.NONE
            .withModified(Instant.now().minus(DAY.multipliedBy(daysAgo)))
            .applyTo(Metadata.NONE),
        WriteOptions.DEFAULT);
  }

  private static TrustedTime in(int days) {
    return new TrustedTime(
        Instant.now().plus(DAY.multipliedBy(days)), Duration.ZERO, Instant.EPOCH);
  }

  private static LifecyclePass passOf(LifecycleRule rule) {
    return new LifecyclePass(cluster.system(0), store, new Lifecycle(List.of(rule), DAY), in(0));
  }

  private void finish(LifecyclePass pass, TrustedTime now) {
    while (!pass.isDone()) {
      pass.advance(bucket, now);
    }
  }

  private List<ObjectPage.Item> versions() throws Exception {
    return await(store.listVersions(bucket, new ListQuery("", "", ListQuery.Marker.START, 1000)))
        .items();
  }

  @Test
  void onlyOldObjectsWithThePrefixAndTheTagExpireByATrustedClock() throws Exception {
    create();
    for (String key : List.of("log/old", "log/young", "other")) {
      put(key, key.endsWith("young") ? 8 : 12);
      await(store.setTags(bucket, key, Optional.empty(), Map.of("k", "v")));
    }
    put("log/untagged", 12);
    LifecycleRule rule =
        new LifecycleRule(
            "a", true, filter("log/", Map.of("k", "v")), AFTER_TEN, Noncurrent.NEVER, 0);

    finish(passOf(new LifecycleRule("off", false, ALL, AFTER_TEN, Noncurrent.NEVER, 0)), in(0));
    finish(passOf(rule), new TrustedTime(in(100).clock(), DAY.multipliedBy(100), in(100).clock()));

    assertThat(versions())
        .map(ObjectPage.Item::key)
        .containsExactly("log/untagged", "log/young", "other");
  }

  /** Returns a time after an unconfirmed stop of 30 days that ended 20 days ago. */
  private static TrustedTime afterStop(int daysAhead) {
    return new TrustedTime(in(daysAhead).clock(), DAY.multipliedBy(30), in(-20).clock());
  }

  @Test
  void aStopDelaysOnlyTheObjectsFromBeforeIt() throws Exception {
    create();
    put("old", 100);
    put("before", 51);
    put("after", 0);
    LifecycleRule rule =
        new LifecycleRule(
            "a", true, ALL, new Current(25, Optional.empty(), false), Noncurrent.NEVER, 0);

    finish(passOf(rule), afterStop(0));
    assertThat(versions()).map(ObjectPage.Item::key).containsExactly("after", "before");
    finish(passOf(rule), afterStop(6));
    assertThat(versions()).map(ObjectPage.Item::key).containsExactly("after");
    finish(passOf(rule), afterStop(27));
    assertThat(versions()).isEmpty();
  }

  @Test
  void aStopDelaysNeitherLaterUploadsNorVersionsThatWereReplacedLater() throws Exception {
    create(Bucket.versioningChange(true));
    put("k", 100);
    VersionId current = put("k", 0);
    await(store.uploads(bucket).create("k", Metadata.NONE));

    finish(
        passOf(new LifecycleRule("a", true, ALL, Current.NEVER, new Noncurrent(3, 0), 3)),
        afterStop(5));

    assertThat(versions()).map(it -> it.version().id()).containsExactly(current);
    assertThat(
            await(
                store
                    .uploads(bucket)
                    .index()
                    .list(new ListQuery("", "", ListQuery.Marker.START, 10))))
        .isEmpty();
  }

  @Test
  void aStopDelaysADateWithoutHoldingUpOtherRules() throws Exception {
    create();
    put("old", 12);
    put("young", 0);
    LifecycleRule byDate =
        new LifecycleRule(
            "date",
            true,
            ALL,
            new Current(0, Optional.of(in(-5).clock()), false),
            Noncurrent.NEVER,
            0);
    LifecycleRule byAge = new LifecycleRule("age", true, ALL, AFTER_TEN, Noncurrent.NEVER, 0);

    finish(
        new LifecyclePass(
            cluster.system(0), store, new Lifecycle(List.of(byDate, byAge), DAY), in(0)),
        afterStop(0));
    assertThat(versions()).map(ObjectPage.Item::key).containsExactly("young");
    finish(passOf(byDate), in(0));
    assertThat(versions()).isEmpty();
  }

  /** The last pass began at 12:00 by the clocks, after a stop of two hours. */
  @ParameterizedTest
  @CsvSource({
    "the same day, 11, false, false",
    "midnight for new objects, 13, false, true",
    "a confirmation, 0, true, true",
    "a confirmation of an earlier day, -48, true, true"
  })
  void aPassFollows(String event, int hoursLater, boolean isConfirmed, boolean isExpected) {
    Instant noon = Instant.parse("2030-01-10T12:00:00Z");
    TrustedTime started = new TrustedTime(noon, Duration.ofHours(2), noon);
    Instant clock = noon.plus(Duration.ofHours(hoursLater));
    TrustedTime now =
        isConfirmed
            ? new TrustedTime(clock, Duration.ZERO, Instant.EPOCH)
            : new TrustedTime(clock, started.delay(), noon);

    assertThat(passDoneAt(started).isOutdated(now)).as(event).isEqualTo(isExpected);
  }

  @Test
  void aPassFollowsTheDelayedMidnightAndTheCorrectionOfAConfirmedTime() {
    Instant one = Instant.parse("2030-01-10T01:00:00Z");
    Duration delay = Duration.ofHours(2);
    assertThat(
            passDoneAt(new TrustedTime(one, delay, one))
                .isOutdated(new TrustedTime(one.plus(delay), delay, one)))
        .isTrue();
    assertThat(passDoneAt(in(365)).isOutdated(in(0))).isTrue();
  }

  private static LifecyclePass passDoneAt(TrustedTime time) {
    return new LifecyclePass(cluster.system(0), store, new Lifecycle(List.of(), DAY), time);
  }

  @Test
  void aNoncurrentVersionAgesFromItsSuccessorAndALockKeepsIt() throws Exception {
    create(PolicyChange.OBJECT_LOCK);
    VersionId held = put("k", 50);
    VersionId retained = put("k", 40);
    put("k", 30);
    VersionId justReplaced = put("k", 20);
    VersionId current = put("k", 0);
    await(store.locks().setLegalHold(bucket, "k", Optional.of(held), true));
    await(
        store
            .locks()
            .setRetention(
                bucket,
                "k",
                Optional.of(retained),
                Optional.of(new Retention(Retention.Mode.GOVERNANCE, in(1).clock())),
                false));

    finish(
        passOf(new LifecycleRule("a", true, ALL, Current.NEVER, new Noncurrent(10, 0), 0)), in(0));

    assertThat(versions())
        .map(it -> it.version().id())
        .containsExactly(current, justReplaced, retained, held);
  }

  @Test
  void anExpiredObjectGetsAMarkerThatGoesOnlyWithItsLastVersion() throws Exception {
    create(PolicyChange.OBJECT_LOCK);
    put("free", 20);
    await(store.locks().setLegalHold(bucket, "held", Optional.of(put("held", 20)), true));
    LifecycleRule rule = new LifecycleRule("a", true, ALL, AFTER_TEN, new Noncurrent(10, 0), 0);

    finish(passOf(rule), in(0));
    assertThat(versions())
        .map(it -> it.version().isDeleteMarker())
        .containsExactly(true, false, true, false);
    finish(passOf(rule), in(12));
    assertThat(versions()).map(ObjectPage.Item::key).containsExactly("held", "held");
  }

  @Test
  void nothingIsRemovedOnceTheCurrentVersionHasChanged() throws Exception {
    create(Bucket.versioningChange(true));
    for (var put : Stream.generate(() -> startPut("k", 20)).limit(251).toList()) {
      await(put);
    }
    VersionId current = put("k", 20);
    LifecycleRule rule =
        new LifecycleRule("a", true, ALL, Current.NEVER, new Noncurrent(1, 249), 0);
    LifecyclePass pass = passOf(rule);
    pass.advance(bucket, in(0));

    await(store.delete(bucket, "k", Optional.of(current), WriteOptions.DEFAULT));
    finish(pass, in(0));
    assertThat(versions()).hasSize(251);
    finish(passOf(rule), in(0));
    assertThat(versions()).hasSize(250);
  }

  @Test
  void oldUploadsWithThePrefixAreAborted() throws Exception {
    create();
    MultipartUploads uploads = store.uploads(bucket);
    await(uploads.create("tmp/a", Metadata.NONE));
    await(uploads.create("kept", Metadata.NONE));
    LifecycleRule rule =
        new LifecycleRule("a", true, filter("tmp/", Map.of()), Current.NEVER, Noncurrent.NEVER, 3);
    ListQuery all = new ListQuery("", "", ListQuery.Marker.START, 10);

    finish(passOf(rule), in(2));
    assertThat(await(uploads.index().list(all))).hasSize(2);
    finish(passOf(rule), in(5));
    assertThat(await(uploads.index().list(all))).map(UploadIndex.Row::name).containsExactly("kept");
  }

  @Test
  void aPassThatSkipsKeysIsFollowedByAWholeOneAtOnce() throws Exception {
    create();
    for (String key : List.of("b/2", "a/1", "b/1", "b/3", "c/1")) {
      put(key, 12);
    }
    List<LifecycleRule> rules =
        Stream.of("c/", "a/", "b/")
            .map(
                prefix ->
                    new LifecycleRule(
                        prefix, true, filter(prefix, Map.of()), AFTER_TEN, Noncurrent.NEVER, 0))
            .toList();
    TrustedTime started = in(0);
    LifecyclePass pass =
        new LifecyclePass(cluster.system(0), store, new Lifecycle(rules, DAY), started);

    pass.skipToKeyIn(bucket, 0);
    finish(pass, in(0));

    assertThat(versions()).map(ObjectPage.Item::key).containsExactly("a/1", "b/1", "b/2");
    assertThat(pass.isOutdated(started)).isTrue();
  }
}
