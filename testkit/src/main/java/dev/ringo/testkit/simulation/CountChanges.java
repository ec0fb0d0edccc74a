package dev.ringo.testkit.simulation;

import dev.ringo.metadata.image.DomainImage;
import dev.ringo.metadata.image.DomainRecord;
import java.time.Instant;
import java.util.Optional;

/**
 * Raises and lowers the replica count during the other faults. Nodes follow the metadata log
 * slowly, so owners often have a stale count.
 */
final class CountChanges {
  private final World world;

  CountChanges(World world) {
    this.world = world;
  }

  void scheduleNext() {
    world.after(
        1,
        400,
        () -> {
          world
              .log
              .image()
              .domains()
              .find(world.pick(world.chunks).info.domain())
              .ifPresent(this::change);
          scheduleNext();
        });
  }

  private void change(DomainImage domain) {
    int count = world.random.nextInt(1, Math.min(5, world.nodes.size()) + 1);
    world.pick(world.nodes).lag(world.random.nextInt(400));
    if (world.log.append(
        new DomainRecord.SetReplicaCount(
            domain.name(), count, domain.policyOffset(), Optional.of(Instant.EPOCH)))) {
      world.counters.count(Counter.CHANGES_OF_COUNTS);
      world.trace.log(() -> "the replica count is " + count);
    }
  }
}
