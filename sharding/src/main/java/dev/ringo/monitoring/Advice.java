package dev.ringo.monitoring;

import dev.ringo.metadata.view.MissingNode;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.ring.NodeName;
import java.util.List;

/**
 * Advice for an operator while something is wrong.
 *
 * @param works the requests that still succeed
 * @param todo the action that solves the problem
 * @param command a command for it, or for more information; empty if there is none
 * @param page of the documentation, such as {@code operations/disk-full}
 */
public record Advice(String works, String todo, String command, String page) {

  private static final String ALL = "Everything can be read and written.";
  private static final String NOTHING = "Nothing can be read or written.";
  private static final String MOST_LOST = "operations/most-nodes-lost";

  static final Advice WAIT =
      new Advice(
          ALL, "Wait: the replicas are being rebuilt.", "./ringo status", "operations/monitor");

  static final Advice UNBLOCK =
      new Advice(
          ALL,
          "Look for a node that is nearly full or has damaged data, and for errors in the nodes' logs.",
          "./ringo ring",
          "operations/monitor");

  static final Advice JOBS =
      new Advice(
          ALL,
          "Remove the cause that this command shows. The job then continues by itself.",
          "./ringo jobs",
          "operations/jobs");

  static final Advice REPLACE_DISK =
      new Advice(
          ALL,
          "Repair the disk, or mount an empty one in its place. The node then fills it by itself.",
          "./ringo status",
          "operations/broken-disk");

  static final Advice SLOW_DISK =
      new Advice(
          ALL,
          "Stop other work on the slow node's disk, or replace it. The store is used again once it keeps up.",
          "iostat -x 5",
          "operations/broken-disk");

  static final Advice SCRUB =
      new Advice(
          "Values that are damaged in all replicas cannot be read. Everything else works.",
          "Damage is repaired if any replica is intact. Put the objects that this command names again, or delete them. If damage stays without a name, see 'ringo scrub --discard'.",
          "./ringo scrub --status",
          "operations/damaged-data");

  static final Advice CHOOSE_HISTORY =
      new Advice(
          "Requests succeed, but lack what was written to the other history.",
          "Nodes were restored or copied. Stop those of one history, and salvage their directories.",
          "",
          "operations/damaged-data");

  static final Advice RENEW =
      new Advice(
          "Open connections continue. Clients and other nodes cannot open new ones to this node.",
          "Replace tls.key and tls.crt, or rotate the CA if it has expired. No restart is needed.",
          "openssl x509 -noout -enddate -in DIRECTORY/tls.crt",
          "operations/certificates");

  static final Advice REPORT =
      new Advice(
          ALL,
          "This should never happen: keep the directories and the logs of the nodes, and report"
              + " it.",
          "./ringo ring",
          "operations/damaged-data");

  static Advice grantAccess(NodeName node, String command) {
    return new Advice(
        "Requests that need one of these files fail, unless another node has a replica.",
        "The node "
            + node
            + " lacks permission for some of its files, which may be intact. Run this as root on its machine.",
        command,
        "operations/jobs");
  }

  static Advice moreNodes(ClusterHealth health) {
    return new Advice(
        health.nodes() == 0 ? NOTHING : ALL,
        "Add nodes until there are " + Math.max(1, health.targetReplicas()) + ".",
        start(health, "") + " --join HOST:PORT",
        "operations/add-and-remove-nodes");
  }

  static Advice freeSpace(ClusterHealth health) {
    if (health.readOnlyNodes().stream()
        .anyMatch(node -> StoreHealth.isOutOfDescriptors(node.reason()))) {
      return new Advice(
          "Requests that need a new file or connection on that node fail.",
          "Raise the node's limit of open files (ulimit -n, or LimitNOFILE in systemd), and restart it.",
          "./ringo ring",
          "operations/restart-and-upgrade");
    }
    return new Advice(
        "Everything can be read. Values can be put where enough other nodes have free" + " space.",
        health.onDisk()
            ? "Free up space on the node's disk, or add nodes. If the disk is broken, replace"
                + " it."
            : "Add nodes, or raise ringo.memory.max-bytes.",
        "./ringo ring",
        "operations/disk-full");
  }

  private static String start(ClusterHealth health, String node) {
    return "./ringo start" + (health.onDisk() ? " --data DIRECTORY" + node : "");
  }

  static Advice restart(ClusterHealth health) {
    boolean isOne = health.missingNodes().size() < 2;
    String directory = health.missingNodes().stream().findFirst().map(Advice::idOf).orElse("");
    return new Advice(
        ALL,
        isOne
            ? "Restart the node. If its disk is lost, first create an empty directory with the"
                + " same name."
            : "Restart the missing nodes. If a disk is lost, first create an empty directory"
                + " with the same name.",
        start(health, directory) + " --join HOST:PORT",
        "operations/replace-a-machine");
  }

  /** Returns the name of a node's directory, empty if only its address is known. */
  private static String idOf(MissingNode node) {
    int end = node.name().indexOf('@');
    return end < 0 ? "" : "/" + node.name().substring("ringo-".length(), end);
  }

  static Advice restoreMajority(ClusterHealth health) {
    return new Advice(
        "Nothing can be written through this node. It returns the values that it holds.",
        "Restart the missing nodes, or repair the network. Continue without a majority only if its"
            + " disks are permanently lost: this command shows what would be lost.",
        ("./ringo forget " + String.join(" ", health.forgettable())).strip(),
        MOST_LOST);
  }

  static Advice restartOrForget(ClusterHealth health) {
    long working = health.chunks() - health.unavailable();
    String works =
        working == 0
            ? "Nothing can be written. A get with read=any returns the data on the reachable"
                + " nodes."
            : "All other domains can be read and written.";
    List<String> awaited = health.outage().awaitedNodes();
    if (health.nodes() > 0 && (awaited.isEmpty() || !health.forgettable().containsAll(awaited))) {
      return health.unavailable() > 0
          ? new Advice(
              works,
              "Bring back a disk with an intact in-sync replica. If there is none, continue from what the remaining replicas can read, and then run 'ringo salvage' on their nodes' directories.",
              "./ringo accept-loss DOMAIN",
              MOST_LOST)
          : new Advice(
              works,
              "If this persists, restore the affected domains and tables from a backup. If a single replica has only lost its file, 'ringo accept-loss' continues without it.",
              "./ringo domains",
              MOST_LOST);
    }
    return new Advice(
        health.nodes() == 0 ? NOTHING : works,
        "Restart the missing nodes with their disks to recover without data loss. Continue without them only if their disks are permanently lost: this command shows what would be lost.",
        "./ringo forget " + String.join(" ", health.forgettable()),
        MOST_LOST);
  }
}
