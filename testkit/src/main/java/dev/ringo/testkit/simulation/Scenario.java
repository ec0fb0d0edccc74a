package dev.ringo.testkit.simulation;

import java.util.SplittableRandom;

/**
 * The properties of the world for a seed.
 *
 * @param replicas number of replicas of each chunk
 * @param durablePercent share of the nodes that keep their stores in a crash
 * @param persistMillis longest time to persist an event
 * @param idleMillis longest pause of a client between a reply and its next request
 * @param creators number of creators of each chunk, all within {@code creationMillis}
 * @param movesPercent how often a replica is moved without a reason
 * @param faultMillis longest time between two faults
 * @param millis duration of the faults, before the world is healed
 * @param sealAfter length of the log at which a chunk is sealed; 0 for never
 * @param ofTables whether chunks are partitions of tables
 */
record Scenario(
    int nodes,
    int chunks,
    int replicas,
    int durablePercent,
    Network.FaultRates network,
    int persistMillis,
    int clients,
    int idleMillis,
    int creators,
    int creationMillis,
    int movesPercent,
    int faultMillis,
    int millis,
    int sealAfter,
    boolean ofTables) {

  static Scenario draw(SplittableRandom random, long seed) {
    int nodes = random.nextInt(3, 8);
    // Uses a generator of its own, so that the other properties of a seed stay as they were.
    SplittableRandom kinds = new SplittableRandom(~seed);
    boolean isSealed = kinds.nextInt(4) < 1;
    int sealAfter = isSealed ? kinds.nextInt(5, 150) : 0;
    boolean ofTables = !isSealed && kinds.nextInt(3) < 1;
    return new Scenario(
        nodes,
        random.nextInt(10) < 8 ? 1 : 2,
        random.nextInt(10) < 1 ? random.nextInt(1, 3) : random.nextInt(3, Math.min(nodes, 5) + 1),
        random.nextInt(3) * 50,
        Network.FaultRates.draw(random),
        random.nextInt(1, 30),
        random.nextInt(1, 4),
        random.nextInt(10) < 7 ? 40 : 1_000,
        random.nextInt(1, 7),
        random.nextInt(10) < 7 ? 20 : random.nextInt(20, 500),
        random.nextInt(10) < 3 ? 60 : 10,
        random.nextInt(10) < 4 ? random.nextInt(5, 40) : random.nextInt(40, 300),
        random.nextInt(600, 2_400),
        sealAfter,
        ofTables);
  }
}
