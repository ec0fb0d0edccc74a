package dev.ringo.cluster;

import akka.cluster.UniqueAddress;
import java.util.List;

/** A listener that records the processes that died. */
record Deaths(List<UniqueAddress> dead) implements PortWatch.Listener {

  @Override
  public void reached(UniqueAddress member) {}

  @Override
  public void died(UniqueAddress member) {
    dead.add(member);
  }
}
