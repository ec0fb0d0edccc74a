package dev.ringo.node.server;

import com.sun.management.OperatingSystemMXBean;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.failure.ExitCode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "setup-disks",
    description = {
      "Sets up and starts a systemd service for each disk of this machine.",
      "They share ringo.conf, and have their own ports, heaps and certificates. Run it again to add or replace a disk: it neither stops nor removes a node."
    },
    footer = "  sudo ringo setup-disks /mnt/disk1 /mnt/disk2")
public final class SetupDisksCommand implements Callable<Integer> {

  @Parameters(paramLabel = "MOUNT", arity = "1..*", description = "The mount point of a disk.")
  private List<Path> mounts = List.of();

  @Override
  public Integer call() throws IOException {
    if (!Files.isWritable(Path.of("/run/systemd/system"))) {
      throw CommandFailure.usage("this needs systemd and root: use sudo");
    }
    if (systemctl(Stream.of("is-enabled", "ringo"))) {
      throw CommandFailure.usage(
          "the service 'ringo' has the ports of the first disk. Remove its node with 'ringo leave', and run 'systemctl disable --now ringo'");
    }
    long memory =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    System.out.print(new DiskSetup(Path.of("/etc/ringo/disks"), memory, new Linux()).run(mounts));
    return ExitCode.OK;
  }

  /** Returns whether it succeeded. The unit's {@code TimeoutStartSec} bounds the wait. */
  private static boolean systemctl(Stream<String> arguments) throws IOException {
    List<String> command = Stream.concat(Stream.of("systemctl", "--quiet"), arguments).toList();
    return new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue() == 0;
  }

  private static final class Linux implements DiskSetup.Machine {

    @Override
    public long deviceOf(Path path) throws IOException {
      return (Long) Files.getAttribute(path, "unix:dev");
    }

    @Override
    public void chown(Path path) throws IOException {
      Files.setOwner(
          path,
          path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("ringo"));
    }

    @Override
    public void start(List<String> units) throws IOException {
      System.err.println("waiting for " + String.join(", ", units));
      // 'enable --now' does not report a failed start in every version.
      for (String verb : List.of("enable", "start")) {
        if (!systemctl(Stream.concat(Stream.of(verb), units.stream()))) {
          throw CommandFailure.failed(
              "a node did not start: see 'journalctl -u %s', and then run this again"
                  .formatted(String.join(" -u ", units)));
        }
      }
    }
  }
}
