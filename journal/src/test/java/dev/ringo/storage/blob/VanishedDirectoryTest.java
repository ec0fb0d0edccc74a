package dev.ringo.storage.blob;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VanishedDirectoryTest {
  @Test
  void aWriteDoesNotRecreateTheDirectoryOfAnUnmountedDisk(@TempDir Path mountPoint) {
    Path node = mountPoint.resolve("node");

    assertThatThrownBy(() -> PartFile.createDirectoryOf(node.resolve("replica/value")))
        .isInstanceOf(NoSuchFileException.class);
    assertThatThrownBy(() -> new BlobFiles(node).clearIncoming())
        .isInstanceOf(NoSuchFileException.class);

    assertThat(mountPoint).isEmptyDirectory();
  }
}
