package dev.ringo.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

final class MerkleTreeTest {

  /**
   * Entries from the tests of Certificate Transparency, with the roots of the first 1 to 8 of them.
   */
  private static final String[] ENTRIES = {
    "",
    "00",
    "10",
    "2021",
    "3031",
    "40414243",
    "5051525354555657",
    "606162636465666768696a6b6c6d6e6f"
  };

  private static final String[] ROOTS = {
    "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d",
    "fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125",
    "aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77",
    "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
    "4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4",
    "76e67dadbcdf1e10e1b74ddc608abd2f98dfb16fbce75277b5232a127f2087ef",
    "ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c",
    "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328"
  };

  private static List<byte[]> leaves(int count, long seed) {
    Random random = new Random(seed);
    return Stream.generate(
            () -> {
              byte[] entry = new byte[8];
              random.nextBytes(entry);
              return MerkleTree.leaf(entry);
            })
        .limit(count)
        .toList();
  }

  private static MerkleTree.Hashes over(List<byte[]> leaves) {
    return (from, to) -> MerkleTree.root(leaves.subList((int) from, (int) to));
  }

  @Test
  void rootsAreThoseOfCertificateTransparency() {
    List<byte[]> leaves =
        Stream.of(ENTRIES).map(HexFormat.of()::parseHex).map(MerkleTree::leaf).toList();
    for (int size = 1; size <= ROOTS.length; size++) {
      assertThat(MerkleTree.root(leaves.subList(0, size)))
          .asHexString()
          .isEqualToIgnoringCase(ROOTS[size - 1]);
    }
  }

  @Property(tries = 300)
  void onlyTheRightEntryLeadsToTheRoot(
      @ForAll @IntRange(min = 1, max = 300) int size, @ForAll long seed) {
    List<byte[]> leaves = leaves(size, seed);
    byte[] root = MerkleTree.root(leaves);
    int index = new Random(seed).nextInt(size);
    List<byte[]> path = MerkleTree.inclusion(over(leaves), index, size);
    assertThat(MerkleTree.rootOf(leaves.get(index), index, size, path)).isEqualTo(root);
    assertThat(MerkleTree.rootOf(MerkleTree.leaf(new byte[3]), index, size, path))
        .isNotEqualTo(root);
    for (int i = 0; i < path.size(); i++) {
      List<byte[]> changed = changed(path, i);
      assertThat(MerkleTree.rootOf(leaves.get(index), index, size, changed)).isNotEqualTo(root);
    }
    List<byte[]> longer = new ArrayList<>(path);
    longer.add(root);
    assertThatThrownBy(() -> MerkleTree.rootOf(leaves.get(index), index, size, longer))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static List<byte[]> changed(List<byte[]> path, int at) {
    List<byte[]> changed = new ArrayList<>(path);
    byte[] hash = path.get(at).clone();
    hash[at % hash.length] ^= 1;
    changed.set(at, hash);
    return changed;
  }

  @Property(tries = 300)
  void aListIsConsistentOnlyWithItsOwnPrefixes(
      @ForAll @IntRange(min = 1, max = 300) int size, @ForAll long seed) {
    List<byte[]> leaves = leaves(size, seed);
    byte[] root = MerkleTree.root(leaves);
    int earlier = 1 + new Random(seed).nextInt(size);
    byte[] earlierRoot = MerkleTree.root(leaves.subList(0, earlier));
    List<byte[]> path = MerkleTree.consistency(over(leaves), earlier, size);
    assertThat(MerkleTree.isConsistent(earlier, earlierRoot, size, root, path)).isTrue();
    byte[] other = MerkleTree.root(leaves(earlier, seed + 1));
    assertThat(MerkleTree.isConsistent(earlier, other, size, root, path)).isFalse();
    for (int i = 0; i < path.size(); i++) {
      assertThat(MerkleTree.isConsistent(earlier, earlierRoot, size, root, changed(path, i)))
          .isFalse();
    }
  }
}
