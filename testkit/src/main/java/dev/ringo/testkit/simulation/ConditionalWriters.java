package dev.ringo.testkit.simulation;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.replication.PutCondition;
import dev.ringo.replication.PutStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Clients that compete for the same sequence of keys, with puts that require a key without a value.
 * Each reads all chunks, and puts to the last one. Exactly one must win each key.
 */
final class ConditionalWriters {

  private static final int WRITERS = 3;

  /** The lower half of the first writer's ids. The upper half of an id is its key. */
  private static final int FIRST_NUMBER = 1_000;

  private final World world;
  private final List<Competitor> competitors = new ArrayList<>();
  private final Set<EntryId> winners = new HashSet<>();
  private final Set<EntryId> losers = new HashSet<>();

  ConditionalWriters(World world) {
    this.world = world;
  }

  void start() {
    for (int i = 0; i < WRITERS; i++) {
      Competitor competitor = new Competitor(FIRST_NUMBER + i);
      competitors.add(competitor);
      competitor.read();
      competitor.retryLater();
    }
  }

  boolean areDone() {
    return competitors.stream().allMatch(competitor -> competitor.isDone);
  }

  /** Compares the outcomes with the committed entries. Call it when all writers are done. */
  void check() {
    if (!world.chunks.stream().allMatch(chunk -> chunk.ledger.hasOneHistory())) {
      return;
    }
    List<EntryId> stored =
        world.chunks.stream()
            .flatMap(chunk -> chunk.ledger.entries().stream())
            .filter(ConditionalWriters::isConditional)
            .toList();
    Set<Long> won = new HashSet<>();
    for (EntryId id : stored) {
      Violation.unless(won.add(id.seconds()), "one conditional put of a key is stored", id);
      Violation.unless(winners.contains(id), "a stored conditional put is reported as won", id);
    }
    for (EntryId id : losers) {
      Violation.unless(won.contains(id.seconds()), "a conditional put loses only to a winner", id);
    }
  }

  private static boolean isConditional(EntryId id) {
    return (int) id.value() >= FIRST_NUMBER;
  }

  private final class Competitor {
    private final int number;
    private long key = 1;
    private boolean isDone;

    /** Counts the requests, so that late replies are ignored. */
    private int step;

    /** Sends the current request. */
    private Runnable request;

    Competitor(int number) {
      this.number = number;
    }

    private EntryId id() {
      return new EntryId(key << Integer.SIZE | number);
    }

    void retryLater() {
      world.timeline.schedule(
          world.random.nextInt(30, 120),
          () -> "writer " + number + " repeats its request",
          () -> {
            if (!isDone) {
              request.run();
              retryLater();
            }
          });
    }

    /** Starts a request to any owner of a chunk. Its argument sends a reply back. */
    private void ask(int index, String what, BiConsumer<SimulatedOwner, Consumer<Runnable>> serve) {
      int current = ++step;
      isDone = index >= world.chunks.size();
      request =
          () -> {
            if (!isDone && !world.chunks.get(index).owners.isEmpty()) {
              SimulatedOwner owner = world.pick(world.chunks.get(index).owners);
              world.network.send(
                  Network.OUTSIDE,
                  owner.node().index(),
                  () -> "writer " + number + " to " + owner + ": " + what,
                  () -> owner.input(() -> serve.accept(owner, it -> reply(owner, current, it))));
            }
          };
      request.run();
    }

    private void reply(SimulatedOwner from, int answered, Runnable handler) {
      world.network.send(
          from.node().index(),
          Network.OUTSIDE,
          () -> from + " answers writer " + number,
          () -> {
            if (answered == step && !isDone) {
              handler.run();
            }
          });
    }

    void read() {
      read(0);
    }

    private void read(int chunk) {
      ask(
          chunk,
          "read key " + key,
          (owner, reply) ->
              owner.serve(
                  service -> {
                    boolean isClosed = owner.ownership().isClosed();
                    service.read(
                        (upTo, ids) -> reply.accept(() -> onRead(ids, chunk, upTo, isClosed)));
                  }));
    }

    private void onRead(List<EntryId> ids, int chunk, long upTo, boolean isClosed) {
      if (ids.stream().anyMatch(id -> isConditional(id) && id.seconds() == key)) {
        finish(losers);
      } else if (isClosed) {
        read(chunk + 1);
      } else {
        put(chunk, new PutCondition(chunk, upTo, true));
      }
    }

    private void put(int chunk, PutCondition read) {
      byte[] name = Long.toString(key).getBytes(StandardCharsets.US_ASCII);
      byte[] entry = Frame.encode(id(), 0, name, new byte[1]);
      List<Optional<PutCondition>> conditions = List.of(world.rules.condition(read, chunk));
      ask(
          chunk,
          "put " + id() + " after " + read,
          (owner, reply) ->
              owner.serve(
                  service ->
                      service.put(
                          entry,
                          conditions,
                          status -> reply.accept(() -> onPut(status, chunk, read)))));
    }

    private void onPut(PutStatus status, int chunk, PutCondition read) {
      if (status == PutStatus.STORED) {
        world.counters.count(Counter.CONDITIONAL_PUTS_WON);
        finish(winners);
      } else if (status == PutStatus.SEALED) {
        put(chunk + 1, read);
      } else {
        world.counters.count(Counter.CONDITIONAL_PUT_CONFLICTS);
        read();
      }
    }

    private void finish(Set<EntryId> outcome) {
      outcome.add(id());
      key++;
      isDone = world.isHealed();
      if (!isDone) {
        read();
      }
    }
  }
}
