package dev.ringo.testkit.bench;

import java.io.IOException;

/** Loaded by name in {@link OptionalPeers#find}. */
final class HazelcastAndRatis implements OptionalPeers {

  @Override
  public Peer hazelcast(Processes processes) throws IOException {
    return HazelcastServer.start(processes);
  }

  @Override
  public Peer ratis(Processes processes, String readOption) throws IOException {
    return RatisServer.start(processes, readOption);
  }
}
