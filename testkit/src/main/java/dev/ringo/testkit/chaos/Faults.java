package dev.ringo.testkit.chaos;

import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.harness.RunLog;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Random faults, one at a time. For one thread. */
final class Faults {

  /** Longest cut or stop. Some are so short that the other nodes do not notice them. */
  private static final int LONGEST_SECONDS = 15;

  private static final int LONGEST_DOWN_SECONDS = 6;

  private record Ending(long at, Runnable end) {}

  private final ProcessHarness cluster;
  private final Fleet fleet;
  private final List<Work> works;
  private final RunLog log;
  private final Random random;
  private final int size;
  private final boolean isInMemory;
  private final List<FaultKind> kinds;
  private final Map<FaultKind, Integer> done = new EnumMap<>(FaultKind.class);

  /** The end of the current fault. */
  private Optional<Ending> ending = Optional.empty();

  /** A fault that was chosen, and waits until the copies are complete. */
  private Optional<FaultKind> next = Optional.empty();

  Faults(
      ProcessHarness cluster,
      Fleet fleet,
      List<Work> works,
      RunLog log,
      Random random,
      ChaosOptions options) {
    this.cluster = cluster;
    this.fleet = fleet;
    this.works = works;
    this.log = log;
    this.random = random;
    // With a joined node, there is one more for some time.
    this.size = options.nodes;
    this.isInMemory = options.data == null;
    this.kinds =
        options.kinds.stream().filter(kind -> kind != FaultKind.CUT || cluster.canCut()).toList();
  }

  /** Ends a fault that has lasted long enough, and then restarts nodes that have ended. */
  void tick() {
    // Nodes are restarted after a cut has ended, as a start behind a cut would fail.
    if (ending.filter(fault -> fault.at - System.nanoTime() > 0).isEmpty()) {
      end();
    }
  }

  /** Begins a fault. Returns false if the last one is not over or copies are still incomplete. */
  boolean strike() {
    if (ending.isPresent() || !fleet.isSettled()) {
      return false;
    }
    FaultKind kind = next.orElseGet(() -> kinds.get(random.nextInt(kinds.size())));
    next = Optional.of(kind);
    int nodes = fleet.nodes().size();
    if ((isInMemory || kind.losesDisk()) && !works.stream().allMatch(w -> w.isInOrder(nodes))) {
      return false;
    }
    next = Optional.empty();
    ProcessNode node = fleet.any();
    works.forEach(work -> work.gaps.fault(kind.name()));
    done.merge(kind, 1, Integer::sum);
    log.say(kind + ": " + kind.words() + (kind == FaultKind.JOIN ? "" : ", " + node));
    begin(kind, node);
    return true;
  }

  private void begin(FaultKind kind, ProcessNode node) {
    switch (kind) {
      case RESTART -> {
        fleet.kill(node);
        later(random.nextInt(LONGEST_DOWN_SECONDS), () -> fleet.restart(node.id()));
      }
      case REPLACE -> {
        fleet.kill(node);
        later(random.nextInt(LONGEST_DOWN_SECONDS), this::fillUp);
      }
      case LEAVE -> {
        fleet.leave(node);
        fillUp();
      }
      case JOIN -> {
        if (fleet.nodes().size() <= size) {
          fleet.startNew();
        } else {
          log.say("there is already an additional node: " + node + " leaves");
          fleet.leave(node);
          fleet.isBack();
        }
      }
      case STOP -> {
        fleet.isDown();
        node.stop();
        later(1 + random.nextInt(LONGEST_SECONDS), () -> resume(node));
      }
      case CUT -> {
        fleet.isDown();
        List<ProcessNode> others =
            fleet.nodes().stream().filter(other -> !other.equals(node)).toList();
        cluster.cut(List.of(node), others);
        later(1 + random.nextInt(LONGEST_SECONDS), this::heal);
      }
    }
  }

  private void later(int seconds, Runnable end) {
    ending = Optional.of(new Ending(System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds), end));
  }

  private void fillUp() {
    if (fleet.nodes().size() < size) {
      fleet.replace();
    } else {
      fleet.isBack();
    }
  }

  private void resume(ProcessNode node) {
    log.say("SIGCONT, " + node);
    node.resume();
    fleet.isBack();
  }

  private void heal() {
    log.say("the network partition is healed");
    cluster.heal();
    fleet.isBack();
  }

  void end() {
    ending.ifPresent(fault -> fault.end.run());
    ending = Optional.empty();
    fleet.revive();
  }

  Map<FaultKind, Integer> done() {
    return new EnumMap<>(done);
  }
}
