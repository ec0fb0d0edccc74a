package dev.ringo.cluster;

import akka.cluster.UniqueAddress;
import java.util.List;

/** A listener that records the processes that exited. */
record RecordedExits(List<UniqueAddress> dead) implements PortMonitor.Listener {

  @Override
  public void onConnected(UniqueAddress member) {}

  @Override
  public void onExit(UniqueAddress member) {
    dead.add(member);
  }
}
