package dev.ringo.testkit.bench;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import dev.ringo.node.server.NodeLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** A member of a Hazelcast cluster, with Hazelcast's defaults except for the number of backups. */
final class HazelcastServer {

  private static final String HOST = "127.0.0.1";
  private static final String CLUSTER = "ringo-bench";
  private static final String MAP = "bench";

  private static final Duration START_LIMIT = Duration.ofMinutes(2);
  private static final int BACKUPS = 2;

  private HazelcastServer() {}

  /** Starts the members, and a client that sends each request to the owner of the key. */
  static Peer start(Processes processes) throws IOException {
    ClientConfig config = new ClientConfig().setClusterName(CLUSTER);
    config.setProperty("hazelcast.logging.type", "slf4j");
    String ports = processes.startServers(Processes.NODES, HazelcastServer.class);
    for (String port : ports.split(",", -1)) {
      config.getNetworkConfig().addAddress(HOST + ":" + port);
    }
    IMap<byte[], byte[]> map = HazelcastClient.newHazelcastClient(config).getMap(MAP);
    // Unlike putAsync, setAsync does not return the old value.
    return Peer.of(map::setAsync, map::getAsync);
  }

  /**
   * Serves until standard input ends.
   *
   * @param args the member's port, and the ports of all members
   */
  public static void main(String[] args) throws IOException {
    NodeLog.configure();
    List<String> ports = List.of(args[1].split(",", -1));
    Config config = new Config().setClusterName(CLUSTER);
    config.setProperty("hazelcast.logging.type", "slf4j");
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.socket.bind.any", "false");
    config.getJetConfig().setEnabled(false);
    config.getNetworkConfig().setPort(Integer.parseInt(args[0])).setPortAutoIncrement(false);
    config.getNetworkConfig().setPublicAddress(HOST + ":" + args[0]);
    config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface(HOST);
    JoinConfig join = config.getNetworkConfig().getJoin();
    join.getAutoDetectionConfig().setEnabled(false);
    join.getMulticastConfig().setEnabled(false);
    join.getTcpIpConfig().setEnabled(true);
    ports.forEach(port -> join.getTcpIpConfig().addMember(HOST + ":" + port));
    config.addMapConfig(new MapConfig(MAP).setBackupCount(BACKUPS).setAsyncBackupCount(0));
    HazelcastInstance member = Hazelcast.newHazelcastInstance(config);
    Awaitility.await("all members")
        .atMost(START_LIMIT)
        .until(() -> member.getCluster().getMembers().size() == ports.size());
    Awaitility.await("all partitions to be where they belong")
        .atMost(START_LIMIT)
        .until(() -> member.getPartitionService().isClusterSafe());
    Processes.serve();
  }
}
