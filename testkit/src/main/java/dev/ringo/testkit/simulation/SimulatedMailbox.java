package dev.ringo.testkit.simulation;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;

/** Delivery between two actors on one node: asynchronous, in order and without loss. */
final class SimulatedMailbox {
  private static final int DELAYED_PERCENT = 5;
  private static final int MAX_DELAY_MILLIS = 20;

  private final World world;
  private final Supplier<String> description;
  private final Queue<Runnable> messages = new ArrayDeque<>();

  SimulatedMailbox(World world, Supplier<String> description) {
    this.world = world;
    this.description = description;
  }

  void post(Runnable delivery) {
    if (messages.isEmpty()) {
      schedule();
    }
    messages.add(delivery);
  }

  private void schedule() {
    boolean isDelayed = !world.isHealed() && world.chance(DELAYED_PERCENT);
    int delay = isDelayed ? world.random.nextInt(1, MAX_DELAY_MILLIS) : 0;
    world.timeline.schedule(delay, description, this::deliverNext);
  }

  private void deliverNext() {
    Runnable delivery = messages.remove();
    if (!messages.isEmpty()) {
      schedule();
    }
    delivery.run();
  }
}
