package dev.ringo.testkit.simulation;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.replication.PutStatus;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * A client that puts one to three entries at a time. Resends them to any owner, with the same ids,
 * until they are acknowledged.
 */
final class Writer {

  private static final int GIVES_UP_PERCENT = 3;

  private final World world;
  private final Chunk chunk;
  private final int number;
  private List<EntryId> ids = List.of();

  /** Number of puts after the healing. A chunk that gets none has to settle, too. */
  private final int lastPuts;

  private int afterHealing;

  Writer(World world, Chunk chunk, int number) {
    this.world = world;
    this.chunk = chunk;
    this.number = number;
    this.lastPuts = world.random.nextInt(3);
  }

  void start() {
    ids = new ArrayList<>();
    if (isDone() || (world.isHealed() && ++afterHealing > lastPuts)) {
      return;
    }
    for (int count = world.random.nextInt(1, 4); count > 0; count--) {
      ids.add(new EntryId((long) chunk.nextEntry() << Integer.SIZE | number));
    }
    List<EntryId> current = ids;
    chunk.ledger.begun(current, chunk.isOvertaken());
    later(world.random.nextInt(world.scenario.idleMillis()), () -> put(current));
  }

  /** Whether the writer has put its last entries after the healing, or the chunk is closed. */
  boolean isDone() {
    return afterHealing > lastPuts;
  }

  private void later(int millis, Runnable action) {
    world.timeline.schedule(millis, () -> "writer " + number + " continues", action);
  }

  private void put(List<EntryId> current) {
    if (!current.equals(ids)) {
      return;
    }
    if (!world.isHealed() && world.chance(GIVES_UP_PERCENT)) {
      start();
      return;
    }
    if (!chunk.owners.isEmpty()) {
      Supplier<String> description = () -> "writer " + number + "'s " + current;
      world
          .pick(chunk.owners)
          .put(Network.OUTSIDE, description, frames(current), status -> onReply(status, current));
    }
    later(world.random.nextInt(50, 200), () -> put(current));
  }

  private static byte[] frames(List<EntryId> ids) {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    for (EntryId id : ids) {
      byte[] value = id.toString().getBytes(StandardCharsets.US_ASCII);
      frames.writeBytes(Frame.encode(id, 0, new byte[0], value));
    }
    return frames.toByteArray();
  }

  private void onReply(PutStatus status, List<EntryId> put) {
    if (status == PutStatus.SEALED) {
      ids = List.of();
      afterHealing = Integer.MAX_VALUE;
    } else if (put.equals(ids)) {
      start();
    }
  }
}
