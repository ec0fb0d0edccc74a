package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static dev.ringo.client.internal.LocalCluster.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.stream.javadsl.Sink;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.embedded.Services;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.ChunkFile;
import dev.ringo.forms.FileDamage;
import dev.ringo.forms.FileDamage.Span;
import dev.ringo.forms.Form;
import dev.ringo.forms.StoredBytes;
import dev.ringo.journal.FileJournal;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.EraseResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.ValueResult;
import dev.ringo.replica.ReplicaOnDisk;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A closed chunk on disk that loses a part of its file. The tests take turns on two nodes. */
@Tag("system")
@Tag(Form.TAG)
final class DamagedDomainTest {

  private static final Form FORM = Form.byDefault(Form.COMPRESSED);

  private static final int BLOCK = FileDamage.SECTOR_BYTES;

  /** They fill five frames of a compressed file. */
  private static final int VALUES = 50;

  private static final int MIDDLE = VALUES / 2;
  private static final int VALUE_BYTES = 3_000;

  /** An entry with its metadata and its trailer is shorter than this. */
  private static final int EVENT_BYTES = VALUE_BYTES + 500;

  private static final String SECRET = "secret";
  private static final GetOptions GET = GetOptions.within(AWAIT_TIMEOUT);

  /** A value's start, and the metadata before it. */
  private static final Pattern VALUE = Pattern.compile("(?s)text/\\d+.{1,80}value \\d+-");

  /** The second node. Member 0 has no replicas. */
  private static final int MEMBER = 2;

  private enum Place {
    FRAME,
    SEEK_TABLE,
    FIRST_SECTOR
  }

  @TempDir private static Path root;
  @AutoClose private static LocalCluster cluster;

  private final DomainName name = DomainName.of("archive-" + UUID.randomUUID());
  private final ChunkId chunk = ChunkId.of(0, name);
  private final Map<String, String> stored = new LinkedHashMap<>();
  private Path data;
  private List<String> values;
  private long quarantinedBefore;

  @BeforeAll
  static void start() throws IOException {
    cluster = LocalCluster.start(0, 1, FORM.settings(Map.of()));
    cluster.join(NodeDirectory.create(root, NodeId.random()));
    cluster.join(NodeDirectory.create(root, NodeId.random()));
  }

  /** The next test must find no damage. */
  @AfterEach
  void delete() throws Exception {
    await(cluster.client(0).delete(name, AWAIT_TIMEOUT));
    Awaitility.await("the deletion")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> Files.notExists(dataOf(MEMBER - 1)) && Files.notExists(dataOf(MEMBER)));
  }

  /** The values are random, so that a search finds them even in a frame that cannot be decoded. */
  private void fill(int replicas) throws Exception {
    cluster.create(name.toString(), CreateOptions.within(AWAIT_TIMEOUT).withReplicas(replicas));
    Random random = new Random(name.toString().hashCode());
    for (int i = 0; i < VALUES; i++) {
      byte[] noise = new byte[VALUE_BYTES];
      random.nextBytes(noise);
      String key = i == MIDDLE ? SECRET : "key " + i;
      stored.put(key, "value " + i + "-" + new String(noise, ISO_8859_1));
      put(key, stored.get(key), "text/" + i);
    }
    int holder = replicas == 1 ? cluster.onlyHolderOf(chunk) : MEMBER;
    Services.of(cluster.system(holder)).local().requestSeal(chunk);
    data = dataOf(holder);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> Files.exists(data.resolveSibling("index")));
    put("open", "v", "text/plain");
    FORM.awaitClosed(name, root);
    values = valuesInFile();
    assertThat(values).hasSize(VALUES);
    quarantinedBefore = health().quarantined();
  }

  private void put(String key, String value, String type) throws Exception {
    PutOptions options =
        PutOptions.within(AWAIT_TIMEOUT).withMetadata(Metadata.NONE.withType(type));
    assertThat(await(cluster.client(0).put(name, bytes(key), value.getBytes(ISO_8859_1), options)))
        .isInstanceOf(Stored.class);
  }

  private Path dataOf(int member) {
    return ChunkFile.of(FileJournal.directory(cluster.system(member)), name, 0).resolve("data");
  }

  private List<String> valuesInFile() throws IOException {
    return VALUE.matcher(StoredBytes.logical(data)).results().map(MatchResult::group).toList();
  }

  private StoreHealth.Report health() {
    return Services.of(cluster.system(MEMBER))
        .local()
        .health()
        .report(Services.of(cluster.system(MEMBER)).local());
  }

  private void awaitAllValues() {
    Awaitility.await("the file to have all values")
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .until(() -> valuesInFile().equals(values));
  }

  /** Lets a member's replica read its events, as at a start. */
  private void reload(int i) {
    cluster
        .system(i)
        .classicSystem()
        .actorSelection("/system/" + ReplicaHost.NAME)
        .tell(new ReplicaHost.Reload(chunk), ActorRef.noSender());
  }

  private void awaitReplacement() {
    reload(MEMBER);
    Awaitility.await("the quarantine")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> health().quarantined() == quarantinedBefore + 1);
    awaitAllValues();
  }

  @Test
  void aReplicaThatLostItsFirstBlockAndItsHeadsIsReplaced() throws Exception {
    fill(2);
    ReplicaOnDisk.deleteHeads(cluster.system(MEMBER), chunk);
    FileDamage.zero(data, 0, BLOCK);
    awaitReplacement();
  }

  private boolean isPassivated(int i) {
    return Services.of(cluster.system(i))
        .local()
        .replicaOf(chunk)
        .filter(replica -> replica.stored().isPassivated())
        .isPresent();
  }

  @Test
  @Tag("nightly")
  void filesThatHaveLostTrailersAreRewritten() throws Exception {
    fill(2);
    Awaitility.await("passivation on the owner's node and on the other")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> isPassivated(MEMBER - 1) && isPassivated(MEMBER));
    // The open chunk keeps its heads, so it is repaired in place.
    ReplicaOnDisk.deleteHeads(cluster.system(MEMBER), chunk);
    FileDamage.zero(data, 10 * BLOCK, 11 * BLOCK);
    Path open = ChunkFile.of(data.getParent().getParent(), name, 1);
    int claim = FileDamage.offsetOf(open.resolve("data"), "claimed");
    FileDamage.zero(open.resolve("data"), claim, claim + 7);
    cluster.client(0).scrub();
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .until(() -> isIntact(data.getParent()) && isIntact(open) && health().damaged() == 0);
    awaitAllValues();
    assertThat(health().quarantined()).isEqualTo(quarantinedBefore);
  }

  private static boolean isIntact(Path replica) throws IOException {
    try (ChunkFile file = ChunkFile.read(replica, bytes -> {})) {
      return file.damage().isEmpty();
    }
  }

  /** The erasure cannot read the key, so it has the entry repaired and waits for that. */
  @Test
  void theKeyOfADamagedEntryIsErasedWhenTheEntryIsRepaired() throws Exception {
    fill(2);
    Path keys = data.resolveSibling("index");
    await(cluster.client(MEMBER).domain(name).keys().run(cluster.system(MEMBER)));
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .until(() -> StoredBytes.recoverable(keys).contains(SECRET));
    int offset = FileDamage.offsetOf(data, SECRET);
    FileDamage.zero(data, offset, offset + 3);
    assertThat(await(cluster.client(0).erase(name, bytes(SECRET), AWAIT_TIMEOUT)))
        .isInstanceOfSatisfying(
            EraseResult.Erased.class, erased -> assertThat(erased.report().working()).isEmpty());

    assertThat(StoredBytes.logical(data).substring(offset + 3)).doesNotStartWith("ret");
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .until(() -> Files.notExists(keys) || !StoredBytes.recoverable(keys).contains(SECRET));
  }

  /** Neither replica can vouch for the other, and one file no longer names its domain. */
  @Test
  @Tag("nightly")
  void unreadableReplicasOfADeletedDomainAreQuarantined() throws Exception {
    fill(2);
    Path otherData = dataOf(MEMBER - 1);
    Path index = otherData.resolveSibling("index");
    Awaitility.await().atMost(AWAIT_TIMEOUT).until(() -> Files.deleteIfExists(index));
    ReplicaOnDisk.deleteHeads(cluster.system(MEMBER - 1), chunk);
    ReplicaOnDisk.deleteHeads(cluster.system(MEMBER), chunk);
    FileDamage.zero(otherData, 10 * BLOCK, 11 * BLOCK);
    FileDamage.zero(data, 0, BLOCK);
    reload(MEMBER - 1);
    reload(MEMBER);
    String check = "/system/" + ReplicaHost.NAME + "/quarantine-" + chunk;
    ActorSelection quarantine = cluster.system(MEMBER).classicSystem().actorSelection(check);
    Awaitility.await()
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> await(quarantine.resolveOne(AWAIT_TIMEOUT)));

    await(cluster.client(0).delete(name, AWAIT_TIMEOUT));
    Awaitility.await("both files to be quarantined")
        .atMost(AWAIT_TIMEOUT)
        .until(() -> Files.notExists(data) && Files.notExists(otherData));
    for (int i : List.of(MEMBER - 1, MEMBER)) {
      assertThat(Services.of(cluster.system(i)).local().health().unread(chunk -> false)).isEmpty();
    }
  }

  /** Returns the keys whose events had a part of the damaged bytes. */
  private Set<String> damage(Place place) throws IOException {
    String before = StoredBytes.logical(data);
    Span lost =
        switch (place) {
          case FRAME -> FileDamage.change(data, stored.get(SECRET));
          case FIRST_SECTOR -> FileDamage.zeroFirstSector(data);
          case SEEK_TABLE -> {
            FileDamage.zeroEnd(data);
            yield new Span(0, 0);
          }
        };
    Set<String> hit = new HashSet<>();
    stored.forEach(
        (key, value) -> {
          int middle = before.indexOf(value) + VALUE_BYTES / 2;
          if (lost.overlaps(new Span(middle - EVENT_BYTES / 2, middle + EVENT_BYTES / 2))) {
            hit.add(key);
          }
        });
    assertThat(hit).hasSizeLessThan(VALUES / 3);
    return hit;
  }

  private ValueResult<byte[]> get(String key) throws Exception {
    return await(cluster.client(0).domain(name).withGets(GET).getFirst(bytes(key)));
  }

  private void assertReadableExcept(Set<String> hit) throws Exception {
    for (Map.Entry<String, String> entry : stored.entrySet()) {
      ValueResult<byte[]> result = get(entry.getKey());
      if (result instanceof ValueResult.Found<byte[]> found) {
        assertThat(found.value())
            .as(entry.getKey())
            .isEqualTo(entry.getValue().getBytes(ISO_8859_1));
      } else {
        assertThat(hit).as("the damaged keys, with %s", result).contains(entry.getKey());
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void aScrubRepairsDamageFromTheOtherReplica(Place place) throws Exception {
    fill(2);
    damage(place);

    cluster.client(0).scrub();

    Awaitility.await("the repair")
        .atMost(AWAIT_TIMEOUT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(
            () -> {
              String text = StoredBytes.logical(data);
              assertThat(stored.values().stream().filter(text::contains).count()).isEqualTo(VALUES);
              assertThat(isIntact(data.getParent())).isTrue();
              assertThat(health().damaged()).isZero();
              FileDamage.assertWellFormed(data);
            });
    assertReadableExcept(Set.of());
    FORM.awaitClosed(name, root);
  }

  @ParameterizedTest
  @EnumSource
  void damageCostsTheOnlyCopyNoOtherEntriesAlsoIfItIsDiscarded(Place place) throws Exception {
    fill(1);
    Set<String> hit = damage(place);
    reload(cluster.onlyHolderOf(chunk));

    assertReadableExcept(hit);
    for (String key : hit) {
      assertThat(get(key)).as(key).isNotInstanceOf(ValueResult.Missing.class);
    }

    cluster.client(0).scrub();
    awaitScrub(damaged -> damaged > 0 || hit.isEmpty());
    await(cluster.client(0).discardDamage(name, AWAIT_TIMEOUT));
    awaitScrub(damaged -> damaged == 0);

    assertReadableExcept(hit);
    List<String> scanned =
        await(
            cluster
                .client(0)
                .domain(name)
                .withGets(GET)
                .entries()
                .map(entry -> new String(entry.key(), ISO_8859_1))
                .runWith(Sink.seq(), cluster.system(0)));
    assertThat(scanned)
        .containsAll(stored.keySet().stream().filter(key -> !hit.contains(key)).toList());
  }

  private void awaitScrub(LongPredicate isExpectedDamage) {
    Awaitility.await("the scrub")
        .atMost(AWAIT_TIMEOUT)
        .until(
            () ->
                await(cluster.client(0).scrubStatus(AWAIT_TIMEOUT)).stream()
                    .flatMap(node -> node.report().stream())
                    .toList(),
            reports ->
                reports.size() == 2
                    && reports.stream().allMatch(it -> it.left() == 0)
                    && isExpectedDamage.test(
                        reports.stream().mapToLong(it -> it.disk().damaged()).sum()));
  }

  @ParameterizedTest
  @CsvSource({"1, FRAME", "2, FRAME", "1, SEEK_TABLE", "1, FIRST_SECTOR"})
  void anErasureLeavesNoByteInADamagedReplica(int replicas, Place place) throws Exception {
    fill(replicas);
    Set<String> hit = damage(place);
    // The damage may split the value in two, as may the end of a frame.
    List<String> pieces =
        IntStream.range(1, 6)
            .mapToObj(i -> stored.get(SECRET).substring(500 * i, 500 * i + 20))
            .toList();
    assertThat(pieces).anyMatch(StoredBytes.recoverable(data)::contains);

    assertThat(await(cluster.client(0).erase(name, bytes(SECRET), AWAIT_TIMEOUT)))
        .isInstanceOfSatisfying(
            EraseResult.Erased.class, erased -> assertThat(erased.report().working()).isEmpty());

    assertThat(StoredBytes.filesWith(root, pieces.toArray(String[]::new))).isEmpty();
    assertThat(get(SECRET)).isInstanceOf(ValueResult.Missing.class);
    stored.remove(SECRET);
    assertReadableExcept(replicas == 1 ? hit : Set.of());
  }
}
