package dev.ringo.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.proof.MerkleTree;
import dev.ringo.storage.log.HashTree.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

final class HashTreeTest {

  private static List<byte[]> leaves(Random random, int count) {
    List<byte[]> leaves = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      leaves.add(new byte[MerkleTree.HASH_BYTES]);
      random.nextBytes(leaves.get(i));
    }
    return leaves;
  }

  /** The comparison reads only the root and the paths to these leaves. */
  @Property(tries = 200)
  void exactlyTheLeavesThatDifferAreFound(
      @ForAll @IntRange(min = 1, max = 3000) int count,
      @ForAll @IntRange(max = 5) int changes,
      @ForAll long seed) {
    Random random = new Random(seed);
    List<byte[]> own = leaves(random, count);
    List<byte[]> others = new ArrayList<>(own);
    Set<Integer> changed = new TreeSet<>();
    for (int i = 0; i < changes; i++) {
      int leaf = random.nextInt(count);
      byte[] other = own.get(leaf).clone();
      other[random.nextInt(other.length)] ^= 1;
      others.set(leaf, other);
      changed.add(leaf);
    }
    HashTree there = HashTree.of(others);
    List<Node> asked = new ArrayList<>();
    List<Integer> differing =
        HashTree.of(own)
            .differingLeaves(
                node -> {
                  asked.add(node);
                  return there.childrenOf(node);
                });
    assertThat(differing).containsExactlyElementsOf(changed);
    assertThat(asked).hasSizeLessThanOrEqualTo(1 + changed.size() * 3);
  }

  @Test
  void aReplyThatIsTooShortDiffers() {
    HashTree tree = HashTree.of(leaves(new Random(1), 20));
    assertThat(tree.differingLeaves(node -> List.of())).hasSize(20);
  }

  @Test
  void anInvalidNodeHasNoChildren() {
    HashTree tree = HashTree.of(leaves(new Random(1), 20));
    assertThat(tree.childrenOf(new Node(2, 0))).hasSize(2);
    assertThat(tree.childrenOf(new Node(1, 1))).hasSize(4);
    for (Node none : List.of(new Node(0, 0), new Node(9, 0), new Node(1, 2), new Node(1, -1))) {
      assertThat(tree.childrenOf(none)).isEmpty();
    }
    assertThat(HashTree.of(List.of()).root()).isEmpty();
  }
}
