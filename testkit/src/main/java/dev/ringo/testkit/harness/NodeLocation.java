package dev.ringo.testkit.harness;

import java.util.List;

/** The address of a node's process, and the prefix of its command line. */
record NodeLocation(String host, int port, int httpPort, List<String> prefix) {

  String cluster() {
    return host + ":" + port;
  }
}
