package dev.ringo.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.ChunkRecord;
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
import java.util.Set;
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
    assertThat(view.chunks()).isEmpty();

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
    assertThat(view.chunks()).hasSize(2);
    assertThat(view.isDeleted(NAME)).isFalse();
  }

  @Test
  void onlyChangedChunksAreIndexedAlsoAfterARecovery() {
    apply(new AddChunk(chunk(NAME, 999)));
    MetadataImage older = image;
    Set<ChunkId> before = Set.copyOf(view.chunks());
    List<ChunkId> events = new ArrayList<>();
    view.subscribeToChunks(events::add);
    events.clear();

    expire(0, true);
    expire(1, false);
    apply(new AddChunk(chunk(NAME, 1000)));
    expire(0, false);
    assertThat(events)
        .containsExactly(ChunkId.of(1, NAME), ChunkId.of(1000, NAME), ChunkId.of(0, NAME));

    view.apply(new MetadataDelta(image, older, Optional.empty()));
    assertThat(view.chunks()).isEqualTo(before);
    assertThat(events).hasSize(6);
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
    view.states().subscribe(events::add);
    apply(new DomainRecord.CreateDomain(first, List.of()));
    apply(new ChunkRecord.PlaceChunk(first, epoch, replicas));
    assertThat(view.chunks()).isEmpty();

    apply(
        new ChunkRecord.ChangeReplicas(
            first.id(),
            new ChunkState.Change(epoch, 0, replicas, List.of(), new LogPosition(epoch, 1), 3)));
    view.apply(new MetadataDelta(image, image, Optional.empty()));

    assertThat(view.chunks()).containsExactly(first.id());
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
