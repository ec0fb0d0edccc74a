package dev.ringo.proof;

import dev.ringo.format.Digests;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The Merkle tree of RFC 9162, section 2.1, with SHA-256: a hash over a list of entries, and short
 * proofs that an entry is in the list, and that a longer list begins with a shorter one. Entries
 * are counted from 0.
 */
public final class MerkleTree {

  public static final int HASH_BYTES = 32;

  /** The roots of the trees over parts of the entries, {@code to} not included. */
  public interface Hashes {
    byte[] over(long from, long to);
  }

  /** The roots of the shorter and the longer list, as computed from a consistency proof. */
  private record Roots(byte[] earlier, byte[] later) {}

  private MerkleTree() {}

  /** Returns the root of the tree over one entry. */
  public static byte[] leaf(byte[] entry) {
    MessageDigest digest = Digests.sha256();
    digest.update((byte) 0);
    return digest.digest(entry);
  }

  private static byte[] node(byte[] left, byte[] right) {
    MessageDigest digest = Digests.sha256();
    digest.update((byte) 1);
    digest.update(left);
    return digest.digest(right);
  }

  /**
   * Returns the root of the tree over all entries.
   *
   * @param subtrees the roots over parts of the entries, in order, at least one. Each part has the
   *     same power of two of entries, but the last may have fewer
   */
  public static byte[] root(List<byte[]> subtrees) {
    int size = subtrees.size();
    if (size == 1) {
      return subtrees.get(0);
    }
    int left = (int) leftOf(size);
    return node(root(subtrees.subList(0, left)), root(subtrees.subList(left, size)));
  }

  /** Returns how many of at least two entries are in the left subtree. */
  private static long leftOf(long size) {
    return Long.highestOneBit(size - 1);
  }

  /** Returns the proof that an entry is in a list: hashes from the leaf to the root. */
  public static List<byte[]> inclusion(Hashes hashes, long index, long size) {
    List<byte[]> path = new ArrayList<>();
    inclusion(hashes, index, 0, size, path);
    return path;
  }

  private static void inclusion(Hashes hashes, long index, long from, long to, List<byte[]> path) {
    if (to - from == 1) {
      return;
    }
    long middle = from + leftOf(to - from);
    if (index < middle) {
      inclusion(hashes, index, from, middle, path);
      path.add(hashes.over(middle, to));
    } else {
      inclusion(hashes, index, middle, to, path);
      path.add(hashes.over(from, middle));
    }
  }

  /**
   * Returns the root to which a proof leads from an entry. If it is the root of the list, the entry
   * is there.
   *
   * @throws IllegalArgumentException if the proof cannot belong to such a list
   */
  public static byte[] rootOf(byte[] leaf, long index, long size, List<byte[]> path) {
    if (index < 0 || index >= size || path.size() != depthOf(index, size)) {
      throw new IllegalArgumentException(
          "no path of %d hashes leads to entry %d of %d".formatted(path.size(), index, size));
    }
    return rootAbove(leaf, index, size, path);
  }

  private static int depthOf(long index, long size) {
    if (size == 1) {
      return 0;
    }
    long left = leftOf(size);
    return 1 + (index < left ? depthOf(index, left) : depthOf(index - left, size - left));
  }

  private static byte[] rootAbove(byte[] leaf, long index, long size, List<byte[]> path) {
    if (size == 1) {
      return leaf;
    }
    long left = leftOf(size);
    List<byte[]> below = path.subList(0, path.size() - 1);
    byte[] other = path.get(path.size() - 1);
    return index < left
        ? node(rootAbove(leaf, index, left, below), other)
        : node(other, rootAbove(leaf, index - left, size - left, below));
  }

  /**
   * Returns the proof that a list begins with an earlier, shorter list.
   *
   * @param earlier the length of the shorter list, from 1 to {@code size}
   */
  public static List<byte[]> consistency(Hashes hashes, long earlier, long size) {
    List<byte[]> path = new ArrayList<>();
    consistency(hashes, earlier, 0, size, true, path);
    return path;
  }

  /** Adds the proof for a subtree whose entries before {@code earlier} are in the shorter list. */
  private static void consistency(
      Hashes hashes, long earlier, long from, long to, boolean isKnown, List<byte[]> path) {
    if (earlier == to) {
      if (!isKnown) {
        path.add(hashes.over(from, to));
      }
      return;
    }
    long middle = from + leftOf(to - from);
    if (earlier <= middle) {
      consistency(hashes, earlier, from, middle, isKnown, path);
      path.add(hashes.over(middle, to));
    } else {
      consistency(hashes, earlier, middle, to, false, path);
      path.add(hashes.over(from, middle));
    }
  }

  /** Whether a proof shows that a list with a root begins with a shorter list with another root. */
  public static boolean isConsistent(
      long earlier, byte[] earlierRoot, long size, byte[] root, List<byte[]> path) {
    if (earlier < 1 || earlier > size || path.size() != lengthFor(earlier, size, true)) {
      return false;
    }
    Roots roots = rootsAbove(earlier, earlierRoot, size, true, path);
    return Arrays.equals(roots.earlier(), earlierRoot) && Arrays.equals(roots.later(), root);
  }

  private static int lengthFor(long earlier, long size, boolean isKnown) {
    if (earlier == size) {
      return isKnown ? 0 : 1;
    }
    long left = leftOf(size);
    return 1
        + (earlier <= left
            ? lengthFor(earlier, left, isKnown)
            : lengthFor(earlier - left, size - left, false));
  }

  private static Roots rootsAbove(
      long earlier, byte[] earlierRoot, long size, boolean isKnown, List<byte[]> path) {
    if (earlier == size) {
      byte[] both = isKnown ? earlierRoot : path.get(0);
      return new Roots(both, both);
    }
    long left = leftOf(size);
    List<byte[]> below = path.subList(0, path.size() - 1);
    byte[] other = path.get(path.size() - 1);
    if (earlier <= left) {
      Roots roots = rootsAbove(earlier, earlierRoot, left, isKnown, below);
      return new Roots(roots.earlier(), node(roots.later(), other));
    }
    Roots roots = rootsAbove(earlier - left, earlierRoot, size - left, false, below);
    return new Roots(node(other, roots.earlier()), node(other, roots.later()));
  }
}
