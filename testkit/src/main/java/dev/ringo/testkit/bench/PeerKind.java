package dev.ringo.testkit.bench;

import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** The stores that can be compared, each on three nodes, in memory unless noted otherwise. */
@SuppressWarnings("ImmutableEnumChecker") // The methods have no state.
enum PeerKind {
  /** A domain behind the gateways of all nodes. Gets return the first value of a key. */
  RINGO_HTTP(processes -> HttpPeer.create(processes.startNodes(false), "peers")),
  /** Like {@link #RINGO_HTTP}, with TLS for client and node-to-node connections. */
  RINGO_HTTPS(processes -> HttpPeer.create(processes.startNodes(true), "peers")),
  /**
   * As many domains as a table has partitions, for an equal number of owners. Gets return the first
   * value of a key.
   */
  RINGO_DOMAINS(
      processes ->
          RingoPeers.domains(
              Processes.endpoints(processes.startNodes(false)),
              IntStream.range(0, 4).mapToObj(i -> "peers-" + i).toList())),
  /** A table. The in-sync replicas confirm each get. */
  RINGO_TABLES(processes -> RingoPeers.table(Processes.endpoints(processes.startNodes(false)))),
  /** Like {@link #RINGO_HTTP}, on disk. */
  RINGO_DISK(DiskPeers::ringo),

  /** A bucket without versioning behind the S3 ports of all nodes, on disk. Requests are signed. */
  RINGO_S3(ObjectStores::ringo),
  /** Three plain files on disk for each value. */
  FILES(DiskPeers::files),

  /** One bare Akka HTTP server with Ringo's checksums and three synced copies on disk. */
  FLOOR(FloorServer::start),

  /** A master, a filer and three volume servers on disk. Puts ask for three replicas and fsync. */
  SEAWEEDFS(ObjectStores::seaweedFs),

  /** Like {@link #SEAWEEDFS}, through its S3 server. Requests are signed. */
  SEAWEEDFS_S3(ObjectStores::seaweedFsS3),

  /** One process or three, with erasure coding over three directories. Requests are signed. */
  MINIO(ObjectStores::minio),
  /** A bare Akka HTTP server that stores nothing. */
  AKKA_HTTP(HelloServer::start),
  /** A Hazelcast IMap with two synchronous backups. */
  HAZELCAST(processes -> OptionalPeers.require().hazelcast(processes)),
  /**
   * A map implemented as a Ratis state machine with an in-memory log. The leader serves gets
   * locally.
   */
  RATIS(processes -> OptionalPeers.require().ratis(processes, "DEFAULT")),
  /** Like {@link #RATIS}, with the option for linearizable gets. */
  RATIS_LINEARIZABLE(processes -> OptionalPeers.require().ratis(processes, "LINEARIZABLE"));

  private interface Start {
    Peer with(Processes processes) throws IOException;
  }

  private final Start start;

  PeerKind(Start start) {
    this.start = start;
  }

  /** Starts the servers, and returns a client that is ready for use. */
  Peer start(Processes processes) throws IOException {
    return start.with(processes);
  }

  /** Whether this is Ringo, and the other is another store or API with the same kind of client. */
  boolean isComparedWith(PeerKind other) {
    return isRingo()
        && (!other.isRingo() || (this == RINGO_S3 && other == RINGO_DISK))
        && isHttp() == other.isHttp()
        && isOnDisk() == other.isOnDisk();
  }

  boolean isOnDisk() {
    return this == RINGO_DISK
        || this == RINGO_S3
        || this == FILES
        || this == FLOOR
        || program().isPresent();
  }

  /** Whether it is an object store whose servers can be restarted with their data. */
  boolean canRestart() {
    return this == RINGO_S3 || program().isPresent();
  }

  /** Returns the program that has to be on the {@code PATH}. */
  Optional<String> program() {
    return switch (this) {
      case SEAWEEDFS, SEAWEEDFS_S3 -> Optional.of("weed");
      case MINIO -> Optional.of("minio");
      default -> Optional.empty();
    };
  }

  private boolean isHttp() {
    return this == RINGO_HTTP || this == RINGO_HTTPS || this == AKKA_HTTP;
  }

  private boolean isRingo() {
    return name().startsWith("RINGO");
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
