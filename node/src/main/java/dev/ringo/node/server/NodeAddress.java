package dev.ringo.node.server;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The host and the ports on which a node listens. */
public record NodeAddress(String host, int port, int httpPort, Optional<Integer> s3Port) {

  /** The beginning of the line with which a start names its S3 endpoint. */
  public static final String S3_LINE = "S3 endpoint: ";

  static final NodeAddress DEFAULT = new NodeAddress("127.0.0.1", 25520, 15000);

  /** Creates an address without the S3 API. */
  public NodeAddress(String host, int port, int httpPort) {
    this(host, port, httpPort, Optional.empty());
  }

  /** Returns the ports, by the command-line options that set them. */
  public Map<String, Integer> ports() {
    Map<String, Integer> ports = new LinkedHashMap<>();
    ports.put("--port", port);
    ports.put("--http-port", httpPort);
    s3Port.ifPresent(s3 -> ports.put("--s3-port", s3));
    return ports;
  }

  /** Whether only programs on this machine can reach the node. */
  public boolean isLoopback() {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /** Whether one of the nodes to join may reach this node; true if there are none. */
  boolean isReachedBy(List<Endpoint> join) {
    return !isLoopback()
        || join.isEmpty()
        || join.stream().anyMatch(to -> at(to.host()).isLoopback());
  }

  NodeAddress at(String otherHost) {
    return new NodeAddress(otherHost, port, httpPort, s3Port);
  }

  /** Returns the address of another node on the same host, whose ports are higher by a number. */
  public NodeAddress plus(int number) {
    return new NodeAddress(host, port + number, httpPort + number, s3Port.map(s3 -> s3 + number));
  }
}
