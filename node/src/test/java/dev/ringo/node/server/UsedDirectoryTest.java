package dev.ringo.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.embedded.NodeDisks;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UsedDirectoryTest {
  @TempDir private Path root;

  @Test
  void aServiceRefusesAnUnmountedDiskButNotAReplacement() throws IOException {
    Path data = root.resolve("data");
    NodeId node = open(data);
    assertThat(open(data)).isEqualTo(node);

    Files.move(data, root.resolve("unmounted"));
    assertThatThrownBy(() -> open(data)).hasMessageContaining("mount its disk");
    Files.createDirectory(data);
    assertThatThrownBy(() -> open(data)).hasMessageContaining("mount its disk");
    assertThat(data).isEmptyDirectory();

    Files.createDirectory(data.resolve(node.toString()));
    assertThat(open(data)).isEqualTo(node);
    assertThat(open(root.resolve("other"))).isNotEqualTo(node);
  }

  private NodeId open(Path data) throws IOException {
    return new UsedDirectory(root.resolve("used"))
        .open(new NodeDisks(data, Optional.empty()), data)
        .node();
  }
}
