package dev.ringo.testkit.bench;

import dev.ringo.node.server.NodeLog;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;

/** A server of a Ratis group, with the defaults of Ratis except for the log in memory. */
final class RatisServer {

  private static final UUID GROUP =
      UUID.nameUUIDFromBytes("ringo-bench".getBytes(StandardCharsets.UTF_8));

  /** Exceeds the number of requests that are ever in flight, so that the client does not block. */
  private static final int MAX_IN_FLIGHT = 16_384;

  private RatisServer() {}

  /** Starts the servers with an option for reads, and returns an asynchronous client. */
  static Peer start(Processes processes, String reads) throws IOException {
    String directory = processes.logs().resolve("ratis").toString();
    String ports = processes.startServers(Processes.NODES, RatisServer.class, directory, reads);
    RaftProperties properties = new RaftProperties();
    RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, MAX_IN_FLIGHT);
    RaftClient client =
        RaftClient.newBuilder().setProperties(properties).setRaftGroup(group(ports)).build();
    return Peer.of(
        (key, value) ->
            client.async().send(KeyValueMachine.put(key, value)).thenApply(RatisServer::message),
        key ->
            client
                .async()
                .sendReadOnly(KeyValueMachine.get(key))
                .thenApply(reply -> KeyValueMachine.value(message(reply))));
  }

  private static Message message(RaftClientReply reply) {
    if (reply.isSuccess()) {
      return reply.getMessage();
    }
    throw new IllegalStateException(String.valueOf(reply.getException()));
  }

  /** Returns the group of the servers at some ports, which are separated by commas. */
  private static RaftGroup group(String ports) {
    List<RaftPeer> peers =
        Arrays.stream(ports.split(",", -1))
            .map(port -> RaftPeer.newBuilder().setId(port).setAddress("127.0.0.1:" + port).build())
            .toList();
    return RaftGroup.valueOf(RaftGroupId.valueOf(GROUP), peers);
  }

  /**
   * Serves until standard input ends.
   *
   * @param args the server's port, all ports, a directory, and the option for reads
   */
  public static void main(String[] args) throws IOException {
    NodeLog.configure();
    RaftGroup group = group(args[1]);
    RaftProperties properties = new RaftProperties();
    GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(args[0]));
    RaftServerConfigKeys.setStorageDir(properties, List.of(new File(args[2], args[0])));
    RaftServerConfigKeys.Log.setUseMemory(properties, true);
    RaftServerConfigKeys.Read.setOption(
        properties, RaftServerConfigKeys.Read.Option.valueOf(args[3]));
    RaftPeer self =
        group.getPeers().stream()
            .filter(peer -> peer.getId().toString().equals(args[0]))
            .findFirst()
            .orElseThrow();
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(self.getId())
            .setGroup(group)
            .setStateMachine(new KeyValueMachine())
            .setProperties(properties)
            .build();
    server.start();
    Processes.serve();
  }
}
