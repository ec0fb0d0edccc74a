package dev.ringo.storage.log;

import dev.ringo.proof.MerkleTree;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * A tree of hashes over ranges of a log, by which two replicas find the ranges where they differ
 * without sending the log. A leaf covers 1,024 entries, and each node above covers up to 16 nodes
 * of the level below. All are subtrees of the {@link MerkleTree} over the log. Pure and immutable.
 *
 * <pre>
 *   level 2                     root
 *   level 1        node 0      node 1     ...      over 16 of the level below
 *   level 0   leaf 0 .. leaf 15 | leaf 16 ..       over 1,024 entries; the last one may have fewer
 * </pre>
 */
public final class HashTree {

  /** Entries in a leaf. */
  public static final int LEAF = 1024;

  /** Maximum number of children of a node. */
  static final int FANOUT = 16;

  /** A node; the leaves have level 0. */
  public record Node(int level, int number) {}

  private final List<List<byte[]>> levels = new ArrayList<>();

  private HashTree(List<byte[]> leaves) {
    levels.add(List.copyOf(leaves));
    while (root().size() > 1) {
      levels.add(parentsOf(root()));
    }
  }

  static HashTree of(List<byte[]> leaves) {
    return new HashTree(leaves);
  }

  private static List<byte[]> parentsOf(List<byte[]> level) {
    List<byte[]> nodes = new ArrayList<>();
    for (int from = 0; from < level.size(); from += FANOUT) {
      nodes.add(MerkleTree.root(level.subList(from, Math.min(level.size(), from + FANOUT))));
    }
    return nodes;
  }

  public int leaves() {
    return levels.get(0).size();
  }

  /** Returns the hash over the whole log; none for an empty log. */
  public List<byte[]> root() {
    return levels.get(levels.size() - 1);
  }

  /** Returns the node above the root, at which a comparison begins. */
  public Node top() {
    return new Node(levels.size(), 0);
  }

  /** Returns the hashes of a node's children. */
  public List<byte[]> childrenOf(Node node) {
    List<byte[]> level =
        node.level() < 1 || node.level() > levels.size() ? List.of() : levels.get(node.level() - 1);
    long from = (long) node.number() * FANOUT;
    return node.number() < 0 || from >= level.size()
        ? List.of()
        : level.subList((int) from, (int) Math.min(level.size(), from + FANOUT));
  }

  /**
   * Finds the leaves in which another tree of the same size differs. Looks only below nodes that
   * differ.
   *
   * @param others returns the hashes of a node's children in the other tree
   * @return the numbers of the leaves, in ascending order
   */
  public List<Integer> differingLeaves(Function<Node, List<byte[]>> others) {
    List<Integer> leaves = new ArrayList<>();
    compare(top(), others, leaves);
    return leaves;
  }

  private void compare(Node node, Function<Node, List<byte[]>> others, List<Integer> leaves) {
    List<byte[]> own = childrenOf(node);
    List<byte[]> other = others.apply(node);
    for (int i = 0; i < own.size(); i++) {
      int number = node.number() * FANOUT + i;
      boolean isSame = i < other.size() && Arrays.equals(own.get(i), other.get(i));
      if (!isSame && node.level() == 1) {
        leaves.add(number);
      } else if (!isSame) {
        compare(new Node(node.level() - 1, number), others, leaves);
      }
    }
  }
}
