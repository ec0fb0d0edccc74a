package dev.ringo.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.ChunkRecord;
import dev.ringo.metadata.image.ChunksImage;
import dev.ringo.metadata.image.DomainRecord;
import dev.ringo.metadata.image.DomainRecord.AddChunk;
import dev.ringo.metadata.image.DomainRecord.ChangePolicy;
import dev.ringo.metadata.image.DomainRecord.DeleteDomain;
import dev.ringo.metadata.image.MetadataDelta;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.PublicGrant;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CatalogViewTest {

  private static final DomainName NAME = DomainName.of("letters");
  private static final DomainName SECOND = NAME.successor();

  private final CatalogView view = new CatalogView();

  private MetadataImage image = MetadataImage.EMPTY;

  private static ChunkInfo chunk(DomainName name, long number) {
    return new ChunkInfo(name, number, 2, false, false, 7);
  }

  private void apply(MetadataRecord record) {
    MetadataImage before = image;
    image = record.applyTo(before, 0).orElse(before);
    view.apply(new MetadataDelta(before, image, Optional.of(List.of(record))));
  }

  private void install(MetadataImage snapshot) {
    view.apply(new MetadataDelta(image, snapshot, Optional.empty()));
    image = snapshot;
  }

  private static ChunksImage states(int count) {
    ChunksImage states = ChunksImage.EMPTY;
    for (int number = 0; number < count; number++) {
      states = states.with(ChunkState.ofNew(chunk(NAME, number), new Epoch(1, 1), List.of()));
    }
    return states;
  }

  private List<ChunkId> listed() {
    return Stream.of(NAME, SECOND)
        .flatMap(name -> LongStream.range(0, 10).mapToObj(number -> ChunkId.of(number, name)))
        .filter(chunk -> view.findByChunk(chunk).isPresent())
        .toList();
  }

  private void expire(long chunk, boolean isRetained) {
    apply(
        new ChangePolicy(
            NAME, List.of(new PolicyChange.Expire(chunk, isRetained, Optional.empty())), 0));
  }

  @Test
  void aDeletedNameIsFreeAndStaleEntriesAreNotListed() {
    apply(new AddChunk(chunk(NAME, 2)));
    apply(new DeleteDomain(NAME, false, Optional.empty(), Optional.empty()));
    apply(new AddChunk(chunk(NAME, 3)));
    assertThat(view.current(NAME)).isEqualTo(SECOND);
    assertThat(view.page(Optional.empty(), 10)).isEmpty();
    assertThat(listed()).isEmpty();

    apply(new AddChunk(chunk(SECOND, 0)));
    assertThat(view.page(Optional.empty(), 10))
        .extracting(CatalogEntry::domain)
        .containsExactly(SECOND);
    assertThat(view.page(Optional.of(NAME), 10)).isEmpty();
    assertThat(view.find(NAME)).isEmpty();
  }

  @Test
  void aSuccessorReplacesItsPredecessorWithoutMarkingItDeleted() {
    apply(new AddChunk(chunk(NAME, 3)));
    apply(new AddChunk(chunk(SECOND, 1)));
    apply(new AddChunk(chunk(NAME, 4)));
    assertThat(view.current(NAME)).isEqualTo(SECOND);
    assertThat(listed()).hasSize(2);
    assertThat(view.isDeleted(NAME)).isFalse();
  }

  @Test
  void chunksWithoutAStateAreFoundAlsoAfterARecovery() {
    apply(new AddChunk(chunk(NAME, 2)));
    MetadataImage older = image;
    List<ChunkId> before = listed();

    expire(0, true);
    expire(1, false);
    apply(new AddChunk(chunk(NAME, 3)));
    assertThat(listed())
        .containsExactly(ChunkId.of(0, NAME), ChunkId.of(2, NAME), ChunkId.of(3, NAME));
    expire(0, false);
    assertThat(listed()).containsExactly(ChunkId.of(2, NAME), ChunkId.of(3, NAME));

    install(older);
    assertThat(listed()).hasSize(3).isEqualTo(before);
  }

  @Test
  void aChunkIsFoundAfterARecoveryHasLostItsState() {
    install(new AddChunk(chunk(NAME, 1)).applyTo(image.with(states(1)), 0).orElseThrow());
    assertThat(listed()).hasSize(2);
    install(image.with(ChunksImage.EMPTY));
    assertThat(listed()).hasSize(2);
  }

  @Test
  void aBulkChangeIsOneEvent() {
    List<ChunkId> events = new ArrayList<>();
    AtomicInteger bulkEvents = new AtomicInteger();
    view.states().subscribe(events::add, bulkEvents::incrementAndGet);
    int many = ChunkStates.MAX_ANNOUNCED + 1;
    install(image.with(states(many)));
    install(image.with(states(many + 1)));
    assertThat(bulkEvents).hasValue(1);
    assertThat(events).containsExactly(ChunkId.of(many, NAME));
  }

  @Test
  void aSnapshotSkipsPastGenerations() {
    List<DomainName> events = new ArrayList<>();
    view.subscribe(events::add);
    MetadataImage later = new AddChunk(chunk(NAME.after(1000), 0)).applyTo(image, 0).orElseThrow();
    view.apply(new MetadataDelta(image, later, Optional.empty()));
    assertThat(events).containsExactly(NAME, NAME.after(1000));
  }

  @Test
  void aChunkIsListedOnceItIsActiveAndItsStateIsAnnounced() {
    ChunkInfo first = chunk(NAME, 0);
    Epoch epoch = new Epoch(1, 1);
    List<ReplicaId> replicas = List.of(new ReplicaId(NodeId.random(), 1, 0));
    List<ChunkId> events = new ArrayList<>();
    view.states().subscribe(events::add, () -> {});
    apply(new DomainRecord.CreateDomain(first, List.of()));
    apply(new ChunkRecord.PlaceChunk(first, epoch, replicas));
    assertThat(listed()).isEmpty();

    apply(
        new ChunkRecord.ChangeReplicas(
            first.id(),
            new ChunkState.Change(epoch, 0, replicas, List.of(), new LogPosition(epoch, 1), 3)));
    view.apply(new MetadataDelta(image, image, Optional.empty()));

    assertThat(listed()).containsExactly(first.id());
    assertThat(events).containsExactly(first.id(), first.id());
  }

  @Test
  void theVisibleNameIsUnchangedByDeletions() {
    DomainName name = NAME;
    for (int i = 0; i < 12; i++) {
      assertThat(name.deletions()).isEqualTo(i);
      assertThat(name.baseName()).isEqualTo(NAME);
      assertThat(name).hasToString("letters");
      name = name.successor();
    }
    assertThat(new DomainName("x\0#0").deletions()).isZero();
    assertThat(new DomainName("\0#1").baseName().latin1()).isEqualTo("\0#1");
  }

  @Test
  void publicBucketsFollowGrantsDeletionsAndSnapshots() {
    PublicGrant grant =
        new PublicGrant(
            new PublicGrant.Syntax.Unnamed(),
            List.of(PublicGrant.Action.GET_OBJECT),
            false,
            List.of("*"),
            List.of());
    apply(new AddChunk(chunk(NAME, 0)));
    assertThat(view.publicBuckets()).isEmpty();
    apply(new ChangePolicy(NAME, List.of(new PolicyChange.SetGrants(List.of(grant))), 0));
    assertThat(view.publicBuckets()).containsExactly(NAME);
    MetadataImage granted = image;
    apply(new DeleteDomain(NAME, false, Optional.empty(), Optional.empty()));
    assertThat(view.publicBuckets()).isEmpty();
    view.apply(new MetadataDelta(image, granted, Optional.empty()));
    assertThat(view.publicBuckets()).containsExactly(NAME);
  }
}
