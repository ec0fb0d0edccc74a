package dev.ringo.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.ChunkCounts;
import dev.ringo.metadata.ChunkCounts.Placement;
import dev.ringo.metadata.image.ChunkRecord;
import dev.ringo.metadata.image.DomainImage;
import dev.ringo.metadata.image.DomainRecord;
import dev.ringo.metadata.image.MetadataDelta;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.monitoring.ChunkAvailability.Offline;
import dev.ringo.monitoring.ChunkAvailability.Totals;
import dev.ringo.monitoring.Discrepancy.Kind;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The totals over {@link ChunkCounts} that follow a changing image, on four stores. */
final class IncrementalHealthTest {
  private static final Epoch EPOCH = new Epoch(1, 1);
  private static final List<ReplicaId> REPLICAS =
      IntStream.range(0, 4)
          .mapToObj(i -> new ReplicaId(NodeId.parse("%032x".formatted(i)), i, 0))
          .toList();

  private final Random random = new Random(1);
  private final ChunkCounts counts = new ChunkCounts();
  private final Map<StoreId, Map<ChunkId, Kind>> reports = new HashMap<>();
  private final Set<Class<?>> applied = new HashSet<>();
  private MetadataImage image = MetadataImage.EMPTY;

  private static ChunkInfo first(DomainName name) {
    return new ChunkInfo(name, 0, 2, false, false, 1);
  }

  private void publish(MetadataImage next, Optional<List<MetadataRecord>> records) {
    counts.apply(new MetadataDelta(image, next, records));
    image = next;
  }

  private void apply(MetadataRecord record) {
    Optional<MetadataImage> next = record.applyTo(image, 0);
    if (next.isPresent()) {
      applied.add(record.getClass());
      publish(next.get(), Optional.of(List.of(record)));
    }
  }

  private void change(ChunkState state, List<ReplicaId> replicas, int inSync) {
    ChunkInfo info = state.info();
    apply(
        new ChunkRecord.ChangeReplicas(
            info.id(),
            new ChunkState.Change(
                state.epoch(),
                state.version(),
                replicas.subList(0, inSync),
                replicas.subList(inSync, replicas.size()),
                new LogPosition(EPOCH, 1),
                image.domains().policy(info.domain()).replicas().of(info))));
  }

  private void create(ChunkInfo chunk, List<ReplicaId> replicas) {
    apply(new ChunkRecord.PlaceChunk(chunk, EPOCH, replicas));
    image.chunks().find(chunk.id()).ifPresent(it -> change(it, replicas, replicas.size()));
  }

  private void expire(DomainName name, long chunk, boolean isRetained) {
    apply(
        new DomainRecord.ChangePolicy(
            name, List.of(new PolicyChange.Expire(chunk, isRetained, Optional.empty())), 0));
  }

  private List<ReplicaId> anyReplicas(int count) {
    List<ReplicaId> replicas = new ArrayList<>(REPLICAS);
    Collections.shuffle(replicas, random);
    return replicas.subList(0, count);
  }

  private Totals totals() {
    return new ChunkAvailability(reports, REPLICAS.size(), false).totals(counts);
  }

  @Test
  void onlyChangedChunksAreVisited() {
    ChunkInfo first = first(DomainName.of("d"));
    REPLICAS.forEach(it -> reports.put(it.storeId(), Map.of()));
    apply(new DomainRecord.CreateDomain(first, List.of()));
    IntStream.range(0, 1000).forEach(number -> create(first.at(number), anyReplicas(3)));
    assertThat(counts.visits()).as("on the log's thread").isZero();
    assertThat(totals().chunks()).isEqualTo(1000);
    List<ChunkCounts.Placement> placements = new ArrayList<>();
    counts.select((placement, chunks) -> placements.add(placement));
    assertThat(placements).hasSize(4);

    create(first.at(1000), REPLICAS.subList(0, 3));
    reports.put(REPLICAS.get(0).storeId(), Map.of(first.at(1000).id(), Kind.MISSING));
    assertThat(totals().incomplete()).isOne();
    apply(new DomainRecord.SetReplicaCount(first.domain(), 4, 0, Optional.empty()));
    assertThat(totals().incomplete()).isEqualTo(1001);
    expire(first.domain(), 0, false);
    reports.clear();
    assertThat(totals().missing()).isEqualTo(1000);
    assertThat(counts.visits()).isEqualTo(1001);
  }

  @Test
  void theTotalsEqualARecount() {
    List<MetadataImage> history = new ArrayList<>();
    for (int step = 0; step < 1000; step++) {
      history.add(image);
      if (random.nextInt(50) == 0) {
        publish(history.get(random.nextInt(history.size())), Optional.empty());
      }
      IntStream.range(0, random.nextInt(8)).forEach(any -> changeAtRandom());
      reportAtRandom();
      assertThat(totals()).as("step %d", step).isEqualTo(recount());
      NodeId node = REPLICAS.get(0).node();
      assertThat(counts.domainsOn(node))
          .isEqualTo(
              image.chunks().byId().values().stream()
                  .filter(it -> it.nodes().contains(node) && image.domains().lists(it.info()))
                  .map(it -> it.info().domain())
                  .collect(Collectors.toSet()));
    }
    assertThat(applied).as("kinds of records").hasSize(8);
  }

  private void changeAtRandom() {
    DomainName name = image.domains().current(DomainName.of("d" + random.nextInt(3)));
    ChunkInfo first = name.toString().equals("d0") ? ChunkInfo.ofTable(name, 0, 2, 3) : first(name);
    long chunks = image.domains().find(name).map(DomainImage::chunks).orElse(0L);
    ChunkInfo next = first.at(first.isTable() ? random.nextInt(3) : chunks);
    Optional<ChunkState> any = image.chunks().find(first.at(random.nextLong(chunks + 1)).id());
    List<ReplicaId> replicas = anyReplicas(1 + random.nextInt(4));
    apply(new DomainRecord.CreateDomain(first, List.of()));
    switch (random.nextInt(24)) {
      case 0 ->
          apply(
              new DomainRecord.DeleteDomain(
                  name, first.isTable(), Optional.empty(), Optional.empty()));
      case 1 ->
          apply(new DomainRecord.AddChunk(random.nextInt(4) == 0 ? first(name.successor()) : next));
      case 2, 3 ->
          apply(new DomainRecord.SetReplicaCount(name, replicas.size(), 0, Optional.empty()));
      case 4, 5 -> expire(name, random.nextLong(chunks / 2 + 1), random.nextBoolean());
      case 6, 7, 8 -> apply(new ChunkRecord.PlaceChunk(next, EPOCH, replicas));
      case 9, 10 ->
          new ChunkAvailability(reports, 4, false).acceptLoss(image, name).forEach(this::apply);
      case 11, 12, 13, 14, 15 ->
          any.ifPresent(it -> change(it, replicas, 1 + random.nextInt(replicas.size())));
      default -> create(next, replicas);
    }
  }

  private void reportAtRandom() {
    reports.clear();
    for (ReplicaId replica : anyReplicas(1 + random.nextInt(4))) {
      reports.put(
          replica.storeId(),
          image.chunks().byId().keySet().stream()
              .filter(any -> random.nextInt(6) == 0)
              .collect(
                  Collectors.toMap(
                      it -> it,
                      it -> List.of(Kind.values()).get(random.nextInt(Kind.values().length)))));
    }
  }

  /** Judges each chunk by itself. */
  private Totals recount() {
    List<Totals> all = new ArrayList<>();
    for (DomainImage domain : image.domains().byName().values()) {
      domain
          .policy()
          .live(0, domain.chunks())
          .forEach(number -> all.add(recount(domain, domain.first().at(number).id())));
    }
    return new Totals(
        all.stream().mapToInt(Totals::targetReplicas).max().orElse(0),
        all.stream().mapToLong(Totals::chunks).sum(),
        all.stream().mapToLong(Totals::missing).sum(),
        all.stream().mapToLong(Totals::incomplete).sum(),
        all.stream().mapToLong(Totals::unavailable).sum(),
        all.stream().mapToLong(Totals::lone).sum(),
        List.copyOf(
            all.stream()
                .flatMap(it -> it.offline().stream())
                .collect(
                    Collectors.toMap(
                        Offline::first,
                        it -> it,
                        (a, b) ->
                            new Offline(
                                a.first(), a.chunks() + b.chunks(), a.missing() + b.missing(), 0),
                        LinkedHashMap::new))
                .values()),
        all.stream().flatMap(it -> it.awaited().stream()).distinct().sorted().toList(),
        all.stream().flatMap(it -> it.weak().stream()).collect(Collectors.toSet()));
  }

  private Totals recount(DomainImage domain, ChunkId id) {
    ChunkState state =
        image
            .chunks()
            .find(id)
            .filter(it -> it.info().at(0).equals(domain.first()))
            .orElse(ChunkState.ofNew(domain.first(), EPOCH, List.of()));
    List<StoreId> awaited = new ArrayList<>();
    int readable = 0;
    int complete = 0;
    int verified = 0;
    boolean mayElect = state.status() != ChunkState.Status.ACTIVE;
    for (ReplicaId replica : state.replicas()) {
      boolean isInSync = state.inSync().contains(replica);
      if (reports.containsKey(replica.storeId())) {
        Kind kind = reports.get(replica.storeId()).get(id);
        readable += (kind == Kind.MISSING || kind == Kind.UNREADABLE) ? 0 : 1;
        complete +=
            (kind == Kind.CLOSED || (isInSync && (kind == null || kind == Kind.UNVERIFIED)))
                ? 1
                : 0;
        verified += (isInSync && kind == null) ? 1 : 0;
        mayElect &= kind != Kind.UNREADABLE;
      } else if (isInSync || state.status() == ChunkState.Status.UNCLEAN) {
        awaited.add(replica.storeId());
        mayElect = false;
      }
    }
    if (readable == 0) {
      return new Totals(
          0, 0, 1, 0, 0, 0, List.of(new Offline(domain.first(), 1, 1, 0)), awaited, Set.of());
    }
    int target = domain.replicaCount();
    int incomplete = verified < Math.max(target, state.replicas().size()) ? 1 : 0;
    int lone = (complete == 1 && target > 1) ? 1 : 0;
    Set<Placement> weak = incomplete > 0 ? Set.of(Placement.of(state, target)) : Set.of();
    return complete > 0 || mayElect
        ? new Totals(target, 1, 0, incomplete, 0, lone, List.of(), List.of(), weak)
        : new Totals(
            target,
            1,
            0,
            incomplete,
            1,
            lone,
            List.of(new Offline(domain.first(), 1, 0, 0)),
            awaited,
            weak);
  }
}
