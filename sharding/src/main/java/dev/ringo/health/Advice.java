package dev.ringo.health;

import dev.ringo.cluster.MissingNode;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Advice for an operator while something is wrong.
 *
 * @param works the requests that still succeed
 * @param todo the action that solves the problem
 * @param command a command for it, or for more information; empty if there is none
 * @param page of the documentation, such as {@code run/disk-full}
 */
public record Advice(String works, String todo, String command, String page) {

  private static final String ALL = "Everything can be read and written.";
  private static final String NOTHING = "Nothing can be read or written.";

  static final Advice WAIT =
      new Advice(ALL, "Wait: the copies are being made.", "./ringo status", "run/monitor");

  static final Advice SCRUB =
      new Advice(
          ALL,
          "Have the nodes compare their copies, which mends what another copy has intact.",
          "./ringo scrub",
          "run/damaged-data");

  static final Advice REPORT =
      new Advice(
          ALL,
          "This should never happen: keep the directories and the logs of the nodes, and report"
              + " it.",
          "./ringo ring",
          "run/damaged-data");

  static Advice moreNodes(ClusterHealth health) {
    return new Advice(
        health.nodes() == 0 ? NOTHING : ALL,
        "Add nodes until there are " + Math.max(1, health.copiesWanted()) + ".",
        start(health, "") + " --join HOST:PORT",
        "run/add-and-remove-nodes");
  }

  static Advice room(ClusterHealth health) {
    return new Advice(
        "Everything can be read. Values can be put where enough other nodes have room.",
        health.onDisk()
            ? "Make room on the node's disk, or add nodes. If the disk is broken, replace it."
            : "Add nodes, or raise ringo.memory.max-bytes.",
        "./ringo ring",
        "run/disk-full");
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
            ? "Start the node again. If its disk is lost, make an empty directory of the same name"
                + " first."
            : "Start the missing nodes again. If a disk is lost, make an empty directory of the"
                + " same name first.",
        start(health, directory) + " --join HOST:PORT",
        "run/replace-a-machine");
  }

  /** Returns the name of a node's directory, empty if only its address is known. */
  private static String idOf(MissingNode node) {
    int end = node.name().indexOf('@');
    return end < 0 ? "" : "/" + node.name().substring("ringo-".length(), end);
  }

  static Advice restartOrForget(ClusterHealth health) {
    long working = health.chunks() - health.unavailable();
    List<String> missing = health.missingNodes().stream().map(MissingNode::name).toList();
    return new Advice(
        working == 0
            ? "Nothing can be written. A get with read=any finds what the nodes that answer have."
            : "All other domains can be read and written.",
        "Start the missing nodes again, and nothing is lost. Only if their disks are gone for good,"
            + " go on without them: this command says what that gives up.",
        missing.isEmpty()
            ? "./ringo ring"
            : missing.stream().collect(Collectors.joining(" ", "./ringo forget ", "")),
        "run/most-nodes-lost");
  }
}
