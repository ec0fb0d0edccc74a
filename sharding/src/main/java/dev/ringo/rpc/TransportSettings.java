package dev.ringo.rpc;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.ringo.journal.ConfigSection;
import dev.ringo.rpc.tls.Certificates;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The settings of {@code ringo.transport}, which {@code reference.conf} explains.
 *
 * @param isEnabled whether there are connections besides Akka's remoting; they must not bypass its
 *     encryption
 * @param carriesData whether data messages use these connections
 * @param host address at which this member listens
 * @param port at which this member listens; 0 for any free one
 * @param threads that read and write
 * @param maxFrameBytes in bytes; longer messages go over Akka's remoting
 * @param certificates that encrypt the connections
 */
record TransportSettings(
    boolean isEnabled,
    boolean carriesData,
    String host,
    int port,
    int threads,
    int maxFrameBytes,
    Optional<Certificates> certificates) {

  private static final int MAX_PORT = 65_535;
  private static final int MAX_THREADS = 64;

  /**
   * Reads the configuration of an actor system.
   *
   * @param ownHost the address by which other members know this one
   */
  static TransportSettings from(Config config, String ownHost) {
    Config transport = config.getConfig("ringo.transport");
    Optional<Certificates> certificates = Certificates.of(config);
    String remoting = config.getString("akka.remote.artery.transport");
    if (certificates.isPresent() && !remoting.equals("tls-tcp")) {
      throw new ConfigException.BadValue(
          "akka.remote.artery.transport",
          "'" + remoting + "': with ringo.tls.directory it has to be tls-tcp");
    }
    if (certificates.isPresent()) {
      requireProxy(config, ownHost);
    }
    String bindHost =
        proxy(config)
            .map(InetSocketAddress::getHostString)
            .orElse(config.getString("akka.remote.artery.bind.hostname"));
    return new TransportSettings(
        transport.getBoolean("enabled") && (certificates.isPresent() || remoting.equals("tcp")),
        // Tests simulate a broken network in Akka's remoting only.
        !config.getBoolean("akka.remote.artery.advanced.test-mode"),
        hostOr(bindHost, ownHost),
        upTo(MAX_PORT, transport, "port"),
        threads(config, 1),
        Math.toIntExact(config.getBytes("akka.remote.artery.advanced.maximum-frame-size")),
        certificates);
  }

  private static String hostOr(String bindHost, String ownHost) {
    return bindHost.isEmpty() || bindHost.startsWith("<") ? ownHost : bindHost;
  }

  /** Fails if other hosts can bypass the {@link RemotingProxy}. Only a fixed port can have one. */
  static void requireProxy(Config config, String ownHost) {
    Config artery = config.getConfig("akka.remote.artery");
    InetSocketAddress bound =
        new InetSocketAddress(hostOr(artery.getString("bind.hostname"), ownHost), 0);
    if (bound.isUnresolved() || !bound.getAddress().isLoopbackAddress()) {
      throw new ConfigException.BadValue(
          "ringo.tls.proxy",
          "peers without a certificate could exhaust the heap: give this member a fixed port, set this to its HOST:PORT,"
              + " and akka.remote.artery.bind to { hostname = \"127.0.0.1\", port = 0 }");
    }
  }

  /** Returns the unresolved address of the {@link RemotingProxy}; empty if there is none. */
  static Optional<InetSocketAddress> proxy(Config config) {
    String address = config.getString("ringo.tls.proxy");
    new ConfigSection(config.getConfig("ringo.tls"), "ringo.tls")
        .require(address.matches("(.+:\\d{1,5})?"), "proxy", "HOST:PORT, or empty");
    int colon = address.lastIndexOf(':');
    return address.isEmpty()
        ? Optional.empty()
        : Optional.of(
            InetSocketAddress.createUnresolved(
                address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))));
  }

  /** Returns how many threads read and write, or the default if no number is set. */
  static int threads(Config config, int byDefault) {
    int threads = upTo(MAX_THREADS, config.getConfig("ringo.transport"), "threads");
    return threads > 0 ? threads : byDefault;
  }

  private static int upTo(int max, Config transport, String key) {
    int value = transport.getInt(key);
    new ConfigSection(transport, "ringo.transport")
        .require(value >= 0 && value <= max, key, "0 to " + max);
    return value;
  }
}
