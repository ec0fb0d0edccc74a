package dev.ringo.monitoring;

import dev.ringo.metadata.view.MissingNode;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.ring.NodeName;
import dev.ringo.text.Shell;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Advice for an operator while something is wrong.
 *
 * @param works the requests that still succeed
 * @param todo the action that solves the problem
 * @param command a command for it, or for more information; empty if there is none
 * @param page of the manual, with the anchor of a section if the page has other subjects too, such
 *     as {@code operations/space#disk-full}
 */
public record Advice(String works, String todo, String command, String page) {

  private static final String ALL = "Everything can be read and written.";
  private static final String MOST_LOST = "operations/recover#most-nodes-are-lost";
  private static final String REPLACE = "operations/nodes#replace-a-machine-or-a-disk";
  private static final String ADD_NODES = "operations/nodes#add-a-node";
  private static final String PROGRAM = "./ringo";
  private static final String START = PROGRAM + " start";
  private static final String JOIN = " --join HOST:PORT";

  /** Leaves it to {@link #limitedBy} to say what works. */
  private Advice(String todo, String command, String page) {
    this(ALL, todo, command, page);
  }

  static final Advice WAIT =
      new Advice(
          "Wait: the replicas are being rebuilt.",
          "./ringo status",
          "operations/nodes#speed-up-a-rebuild");

  static final Advice UNBLOCK =
      new Advice(
          "Look for a node that is nearly full or has damaged data, and for errors in the nodes' logs.",
          "./ringo ring",
          "operations/monitor#if-a-rebuild-has-stalled");

  static final Advice JOBS =
      new Advice(
          "Remove the cause that this command shows. The job then continues by itself.",
          "./ringo jobs",
          "operations/monitor#check-the-background-jobs");

  static final Advice SPACE_FOR_FRAGMENTS =
      new Advice(
          "Free up space on the nearly full nodes, or add nodes. They get fragments again after a delay, which is longer if they were often full.",
          "./ringo ring",
          "operations/space#disk-full");

  static final Advice REPLACE_DISK =
      new Advice(
          "Repair the disk, or mount an empty one in its place. The node then fills it by itself.",
          "./ringo status",
          "operations/nodes#replace-the-disk");

  static final Advice SLOW_DISK =
      new Advice(
          "Stop other work on the slow node's disk, or replace it. The store is used again once it keeps up.",
          "iostat -x 5",
          "operations/nodes#a-slow-disk");

  static final Advice SCRUB =
      new Advice(
          "Damage is repaired if any replica is intact. Put the objects that this command names again, or delete them. 'ringo salvage' and 'ringo restore' repair large ones from copies of directories or from a backup. If damage stays without a name, see 'ringo scrub --discard'.",
          "./ringo scrub --status",
          "operations/recover#damaged-data");

  static final Advice CHOOSE_HISTORY =
      new Advice(
          "Nodes were restored or copied. Stop those of one history, and salvage their directories.",
          "",
          "operations/recover#two-histories");

  static final Advice RENEW =
      new Advice(
          "Replace tls.key and tls.crt, or rotate the CA if it has expired. No restart is needed.",
          "openssl x509 -noout -enddate -in DIRECTORY/tls.crt",
          "operations/certificates");

  static final Advice REPORT =
      new Advice(
          "This should never happen: keep the directories and the logs of the nodes, and report"
              + " it.",
          "./ringo ring",
          "operations/recover#damaged-data");

  /** Returns the page's file and anchor, such as {@code docs/operations/space.md#disk-full}. */
  public String link() {
    return "docs/" + page.replaceFirst("#|$", ".md$0");
  }

  /** Says what works despite all problems, not only the one that this advice solves. */
  Advice limitedBy(ClusterHealth health) {
    return new Advice(impactOf(health), todo, command, page);
  }

  private static String impactOf(ClusterHealth health) {
    boolean isOffline = health.unavailable() + health.missing() > 0;
    if (health.metadata().isInMinority()) {
      return "Nothing can be written through this node. It returns the values that it holds.";
    } else if (health.nodes() == 0) {
      return "Nothing can be read or written.";
    } else if (isOffline && health.unavailable() == health.chunks()) {
      return "Nothing can be written. A get with read=any returns the data on the reachable nodes.";
    }
    StringJoiner limits = new StringJoiner(" ", "", " Everything else works.").setEmptyValue(ALL);
    if (isOffline || !health.truncated().isEmpty()) {
      limits.add("Requests that need an offline chunk fail.");
    }
    if (health.damaged() > 0) {
      limits.add("Values that are damaged in all replicas cannot be read.");
    }
    if (health.differing() > 0) {
      limits.add("A get may return either of two entries that differ.");
    }
    if (isOutOfDescriptors(health)) {
      limits.add("Requests that need a new file or connection on the named nodes fail.");
    } else if (!health.readOnlyNodes().isEmpty()) {
      limits.add("Puts can fail, unless they go through and to other nodes.");
    }
    if (health.unhealthyJobs().stream()
        .flatMap(it -> it.job().problems().stream())
        .anyMatch(problem -> problem.remedy().isPresent())) {
      limits.add(
          "Requests that need an inaccessible file fail, unless another node has a replica.");
    }
    if (health.unhealthyJobs().stream().anyMatch(it -> it.job().name().equals("master-key"))) {
      limits.add("S3 access keys fail on a node without the cluster's master key.");
    }
    if (health.certificate().filter(CertificateExpiry::hasPassed).isPresent()) {
      limits.add("No new connection reaches a node whose certificate has expired.");
    }
    if (!health.metadata().diverged().isEmpty()) {
      limits.add("Reads lack what was written to the other history.");
    }
    return limits.toString();
  }

  /**
   * Adapts the command, which is written for a checkout, to how this node was installed.
   *
   * @param environment has {@code RINGO_PROGRAM} in a release, and {@code RINGO_START_COMMAND} if a
   *     service manager starts the node
   */
  Advice installedAs(Map<String, String> environment) {
    String start = environment.get("RINGO_START_COMMAND");
    if (start != null && command.startsWith(START)) {
      // A new node must be installed and configured first, as the page describes.
      return new Advice(works, todo, page.equals(ADD_NODES) ? "" : start, page);
    }
    String program = Shell.quote(environment.getOrDefault("RINGO_PROGRAM", PROGRAM));
    return command.startsWith(PROGRAM + " ")
        ? new Advice(works, todo, program + command.substring(PROGRAM.length()), page)
        : this;
  }

  static Advice grantAccess(NodeName node, String command) {
    return new Advice(
        "The node "
            + node
            + " lacks permission for some of its files, which may be intact. Run this as root on its machine.",
        command,
        "operations/monitor#check-the-background-jobs");
  }

  static Advice moreNodes(ClusterHealth health) {
    return new Advice(
        "Add nodes until there are " + Math.max(1, health.targetReplicas()) + ".",
        startNew(health),
        ADD_NODES);
  }

  static Advice morePlaces(ClusterHealth health) {
    return new Advice(
        "Add a node in a zone that has fewer than two with free space, or in a new zone. Without zones, the same applies to hosts.",
        startNew(health),
        ADD_NODES);
  }

  private static boolean isOutOfDescriptors(ClusterHealth health) {
    return health.readOnlyNodes().stream()
        .anyMatch(node -> StoreHealth.isOutOfDescriptors(node.reason()));
  }

  static Advice freeSpace(ClusterHealth health) {
    if (isOutOfDescriptors(health)) {
      return new Advice(
          "Raise the node's limit of open files (ulimit -n, or LimitNOFILE in systemd), and restart it.",
          "./ringo ring",
          "operations/upgrade#restart-a-node");
    }
    return new Advice(
        health.onDisk()
            ? "Free up space on the node's disk, or add nodes. If the disk is broken, replace it."
            : "Add nodes, or raise ringo.memory.max-bytes.",
        "./ringo ring",
        "operations/space#disk-full");
  }

  private static String startNew(ClusterHealth health) {
    boolean isInMemory = !health.onDisk() && !health.outage().inMemory().isEmpty();
    return START + (isInMemory ? " --in-memory" : " --data DIRECTORY") + JOIN;
  }

  static Advice restart(ClusterHealth health) {
    String nodes = health.missingNodes().size() < 2 ? "the node" : "the missing nodes";
    String id =
        Stream.concat(
                health.missingNodes().stream().map(MissingNode::name),
                health.unreachable().stream().map(Object::toString))
            .filter(name -> name.contains("@"))
            .map(name -> name.substring("ringo-".length(), name.indexOf('@')))
            .findFirst()
            .orElse("ID");
    return health.outage().inMemory().stream().anyMatch(it -> it.id().toString().equals(id))
        ? new Advice(
            "Restart "
                + nodes
                + ", and add the other options of the last start, such as --s3-port.",
            START + " --in-memory --id " + id + JOIN,
            REPLACE)
        : new Advice(
            "Restart "
                + nodes
                + ". If a disk is lost, create an empty directory with the same name, and give the options again, with --join.",
            START + " --data DIRECTORY/" + id + " --as-before",
            REPLACE);
  }

  private static String forget(List<String> nodes) {
    return Stream.concat(Stream.of(PROGRAM, "forget"), nodes.stream())
        .map(Shell::quote)
        .collect(Collectors.joining(" "));
  }

  static Advice restoreMajority(ClusterHealth health) {
    return new Advice(
        health.missingNodes().isEmpty()
            ? "No node is missing: check the network and the nodes' logs. If these say that most voters have lost their votes, this command shows how to continue."
            : "Restart the missing nodes, or repair the network. Continue without a majority only if its disks are permanently lost: this command shows what would be lost.",
        forget(health.forgettable()),
        MOST_LOST);
  }

  /** Advises on offline chunks, and names only the nodes that they wait for. */
  static Advice restartOrForget(ClusterHealth health) {
    List<String> awaited =
        health.nodes() == 0 ? health.forgettable() : health.outage().awaitedNodes();
    if (!awaited.isEmpty() && health.forgettable().containsAll(awaited)) {
      return new Advice(
          "Restart the missing nodes with their disks to recover without data loss. Continue without them only if their disks are permanently lost: this command shows what would be lost.",
          forget(awaited),
          MOST_LOST);
    } else if (health.unavailable() > health.outage().undecodable()) {
      return new Advice(
          "Bring back a disk with an intact in-sync replica. If there is none, continue from what the remaining replicas can read, and then run 'ringo salvage' on their nodes' directories.",
          "./ringo accept-loss DOMAIN",
          MOST_LOST);
    } else if (health.unavailable() > 0) {
      return new Advice(
          "Bring back the disks with the other fragments. If you have only copies of their directories, salvage them together with those of the remaining nodes. Otherwise restore the bucket from a backup. After that, add nodes until all fragments have a place.",
          "./ringo salvage NODE_DIRECTORY...",
          "operations/space#if-too-few-fragments-are-left");
    }
    return new Advice(
        "If this persists, restore the affected domains and tables from a backup. If a chunk has one replica by design, 'ringo accept-loss' gives up its values, so that the others can be used.",
        "./ringo domains",
        MOST_LOST);
  }
}
