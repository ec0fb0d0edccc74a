package dev.ringo.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.membership.RollbackBlocks.Block;
import dev.ringo.ring.NodeId;
import org.junit.jupiter.api.Test;

final class RollbackBlocksTest {

  @Test
  void aBlockRunsOutOnlyWhileItsNodeCouldRenewIt() {
    Block block = new Block(NodeId.random(), "a reason");
    RollbackBlocks blocks = new RollbackBlocks(10);
    blocks.renew(block, 0);
    assertThat(blocks.expire(absent -> true, 1000)).containsExactly(block);
    assertThat(blocks.expire(absent -> false, 1010)).isEmpty();
    assertThat(blocks.all()).containsExactly(block);
    blocks.expire(absent -> false, 1011);
    assertThat(blocks.all()).isEmpty();
  }
}
