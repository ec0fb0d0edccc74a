package dev.ringo.node.server.local;

import com.typesafe.config.Config;
import dev.ringo.node.server.AddressOptions;
import dev.ringo.node.server.NodeAddress;
import dev.ringo.node.server.NodeConfig;
import dev.ringo.node.server.NodeOptions;
import dev.ringo.node.server.TlsBootstrap;
import dev.ringo.ring.NodeId;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The certificates that all nodes of a machine share, in one directory.
 *
 * @param settingArgs the options with the settings of the nodes
 * @param data the parent of the nodes' directories, and by default of the one with certificates
 */
record SharedCertificates(
    List<String> settingArgs, Optional<Path> data, Optional<TlsBootstrap> encryption) {

  /** Finds the directory with the certificates, and creates the missing ones. */
  static SharedCertificates prepare(
      AddressOptions options, NodeAddress first, Optional<Path> data) {
    List<String> args = new ArrayList<>(options.settingArgs());
    Optional<Path> own =
        data.map(parent -> parent.resolve("tls").toAbsolutePath())
            .filter(path -> !first.isLoopback() || Files.exists(path));
    // Reading all settings takes time, and most nodes are reachable only from their own machine.
    if (args.isEmpty() && own.isEmpty() && first.isLoopback()) {
      return new SharedCertificates(args, data, Optional.empty());
    }
    Config config = configOf(options, first, options.settings());
    if (config.getString("ringo.tls.directory").isEmpty()
        && !config.getBoolean("ringo.tls.insecure")
        && own.isPresent()) {
      String setting = "ringo.tls.directory=" + own.get();
      args.addAll(List.of("--set", setting));
      config = configOf(options, first, List.of(setting));
    }
    return new SharedCertificates(
        args, data, TlsBootstrap.prepare(config, first, true, Optional.empty()));
  }

  private static Config configOf(AddressOptions options, NodeAddress first, List<String> settings) {
    return NodeConfig.of(
        new NodeOptions(
            NodeId.random(), Optional.empty(), first, List.of(), options.configFile(), settings),
        List.of());
  }

  /** Prints the command with which nodes on another machine join. */
  void invite(PrintStream out) {
    encryption.ifPresent(tls -> tls.invite(data.map(Path::toAbsolutePath), out));
  }
}
