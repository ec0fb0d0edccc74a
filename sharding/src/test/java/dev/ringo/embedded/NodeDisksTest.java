package dev.ringo.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ringo.metadata.host.LogFiles;
import dev.ringo.metadata.image.DiskFailure;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeDisksTest {

  @TempDir private Path root;

  private NodeDirectory open(Path data) throws IOException {
    return new NodeDisks(data, Optional.of(root.resolve("system"))).open();
  }

  private Path create() throws IOException {
    return NodeDirectory.create(root.resolve("disk"), NodeId.random()).path();
  }

  private static boolean run(String... command) throws Exception {
    return new ProcessBuilder(command).start().waitFor() == 0;
  }

  @Test
  void aVanishedDirectoryIsNotCreatedAndReturnsAsTheSameStore() throws IOException {
    Path data = create();
    NodeDirectory first = open(data);
    Path moved = Files.move(data, root.resolve("moved"));

    assertThat(open(data))
        .isEqualTo(
            new NodeDirectory(
                root.resolve("system"),
                first.node(),
                first.store(),
                Optional.of(DiskFailure.MISSING)));

    Files.move(moved, data);
    assertThat(open(data)).isEqualTo(first);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEmptyMountPointIsAReplacementOnlyWhileADiskIsMounted(boolean namesParent)
      throws Exception {
    Path disk = Files.createDirectory(root.resolve("disk"));
    String[] mount = {"mount", "-t", "tmpfs", "-o", "size=1m", "ringo-test", disk.toString()};
    assumeTrue(run(mount), "a file system can be mounted");
    try {
      NodeDirectory first = open(create());
      Path data = namesParent ? disk : first.path();
      assertThat(run("umount", disk.toString())).isTrue();
      assertThat(open(data).failure()).contains(DiskFailure.MISSING);
      assertThat(disk).isEmptyDirectory();

      assertThat(run(mount)).isTrue();
      Files.createDirectory(disk.resolve("lost+found"));
      NodeDirectory second = open(data);
      assertThat(second.path()).isEqualTo(first.path());
      assertThat(second.store()).isNotEqualTo(first.store());

      Files.delete(second.path().resolve("probe"));
      assertThatThrownBy(() -> Files.write(disk.resolve("filler"), new byte[1 << 20]))
          .isInstanceOf(IOException.class);
      assertThat(open(data)).as("a full disk").isEqualTo(second);
    } finally {
      run("umount", disk.toString());
    }
  }

  @Test
  void oneUnwritableFileIsNotABrokenDisk() throws IOException {
    Path data = open(create()).path();
    Files.createDirectory(data.resolve("probe"));

    assertThat(open(data).failure()).isEmpty();
  }

  @Test
  void directoriesThatDoNotBelongTogetherAreRefused() throws IOException {
    Path data = open(create()).path();

    assertThatThrownBy(() -> new NodeDisks(data, Optional.empty()).open())
        .hasMessageContaining("add --metadata " + root.resolve("system"));
    assertThatThrownBy(() -> open(create())).hasMessageContaining("another node");
    Files.createDirectory(data.resolve(LogFiles.DIRECTORY));
    assertThatThrownBy(() -> open(data)).hasMessageContaining("has its own metadata log");
  }

  @Test
  void aDiskInFstabMustBeMounted() throws IOException {
    Path data = Files.createDirectories(root.resolve("a disk/data"));
    String entry = "/dev/b " + root.toRealPath() + "/a\\040disk ext4 nofail\n";
    MountTables tables =
        new MountTables(
            Files.writeString(
                root.resolve("fstab"), "/dev/a / ext4 rw\n\n#old " + root + " xfs\n" + entry),
            Files.createFile(root.resolve("mounts")));

    tables.requireMountsFor(root);
    assertThatThrownBy(() -> tables.requireMountsFor(data))
        .hasMessageContaining("nothing is mounted at");
    Files.writeString(tables.mounted(), entry);
    tables.requireMountsFor(data);
  }
}
