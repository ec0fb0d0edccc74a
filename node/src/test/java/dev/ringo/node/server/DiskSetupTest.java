package dev.ringo.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.embedded.NodeDisks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code scripts/test-package disks} has real mounts and systemd. */
final class DiskSetupTest {

  @TempDir private Path root;

  private final List<Path> mounted = new ArrayList<>();
  private final List<Path> owned = new ArrayList<>();
  private final List<String> starts = new ArrayList<>();

  private final class RecordingMachine implements DiskSetup.Machine {
    @Override
    public long deviceOf(Path path) {
      return mounted.indexOf(path);
    }

    @Override
    public void chown(Path path) {
      owned.add(path);
    }

    @Override
    public void start(List<String> units) {
      starts.add(String.join(" ", units));
    }
  }

  private Path mount(String name) throws IOException {
    Path mount = Files.createDirectory(root.resolve(name)).toRealPath();
    Files.createDirectory(mount.resolve("lost+found"));
    mounted.add(mount);
    return mount;
  }

  private Path usedBy(int number, Path mount) throws IOException {
    new NodeDisks(mount, Optional.of(root.resolve("disk-" + number))).open();
    return mount;
  }

  private void run(Path... mounts) throws IOException {
    starts.clear();
    new DiskSetup(root.resolve("etc"), 12L << 30, new RecordingMachine()).run(List.of(mounts));
  }

  private void assertInstance(int number, Path mount, String heap) throws IOException {
    assertThat(Files.readAllLines(root.resolve("etc/disk-" + number)))
        .contains("RINGO_MOUNT=" + mount, "RINGO_HEAP=" + heap);
  }

  @Test
  void mountsKeepTheirInstancesAndShareHalfOfTheMemory() throws IOException {
    Path a = mount("a");
    Path b = mount("b");
    run(a, b);
    run(b, a);
    assertThat(starts).containsExactly("ringo@0", "ringo@1");
    assertInstance(0, a, "3072m");
    assertInstance(1, b, "3072m");

    Path c = mount("c");
    run(c);
    assertThat(starts).containsExactly("ringo@2");
    assertInstance(0, a, "2048m");
    assertInstance(2, c, "2048m");
    assertThat(owned).containsOnly(a, b, c);
  }

  @Test
  void usedDisksKeepTheirInstancesAfterAReinstallationAndStartTogether() throws IOException {
    Path second = usedBy(1, mount("a"));
    run(mount("new"), second, usedBy(0, mount("b")));
    assertInstance(1, second, "2048m");
    assertThat(starts).containsExactly("ringo@1 ringo@0", "ringo@2");
  }

  @Test
  void aDiskAtAnotherMountIsRefused() throws IOException {
    Path a = mount("a");
    run(a, mount("b"));
    assertThatThrownBy(() -> run(usedBy(1, a))).hasMessageContaining("has the disk of ringo@1");
    assertThatThrownBy(() -> run(usedBy(0, mount("c"))))
        .hasMessageContaining("has the disk of ringo@0");
  }

  @Test
  void aRefusedMountChangesNothing() throws IOException {
    Path good = mount("good");
    Path unmounted = Files.createDirectory(root.resolve("unmounted"));
    Path foreign = mount("foreign");
    new NodeDisks(foreign, Optional.empty()).open();
    assertThatThrownBy(() -> run(good, unmounted)).hasMessageContaining("nothing is mounted at");
    assertThatThrownBy(() -> run(good, good)).hasMessageContaining("the same file system");
    assertThatThrownBy(() -> run(good, foreign)).hasMessageContaining("belong to no instance");
    assertThatThrownBy(() -> run(good, mount("a\"b"))).hasMessageContaining("a path of letters");
    assertThat(root.resolve("etc")).doesNotExist();
    assertThat(owned).isEmpty();
  }

  @Test
  void theTemplateHasTheLimitsAndTheSandboxOfTheService() throws IOException {
    Path units = Path.of("src", "main", "package");
    assertThat(Files.readAllLines(units.resolve("ringo@.service")))
        .containsAll(
            Files.readAllLines(units.resolve("ringo.service")).stream()
                .filter(
                    line ->
                        !line.matches(
                            "(#|Description=|ExecStart=|Environment=.RINGO_START_COMMAND=).*"))
                .toList());
  }

  @Test
  void theMirrorHasTheSandboxOfTheService() throws IOException {
    Path units = Path.of("src", "main", "package");
    assertThat(Files.readAllLines(units.resolve("ringo-mirror.service")))
        .containsAll(
            Files.readAllLines(units.resolve("ringo.service")).stream()
                .dropWhile(line -> !line.equals("CapabilityBoundingSet="))
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.replace("ProtectSystem=full", "ProtectSystem=strict"))
                .toList())
        .contains("CapabilityBoundingSet=");
  }
}
