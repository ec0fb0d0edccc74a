package dev.ringo.testkit.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ringo.node.Main;
import dev.ringo.testkit.harness.NodeSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each kind of store starts, stores values and returns them. One kind of Ringo is enough here. The
 * command measures the speed.
 */
@Tag("nightly")
final class PeersBenchIT {

  @ParameterizedTest
  @EnumSource(names = {"RINGO_TABLES", "AKKA_HTTP", "HAZELCAST", "RATIS", "FILES"})
  void eachStoreServesPutsAndGets(PeerKind kind) {
    if (kind == PeerKind.HAZELCAST || kind == PeerKind.RATIS) {
      assumeTrue(OptionalPeers.find().isPresent(), OptionalPeers.MISSING);
    }
    int exitCode =
        Main.commandLine(new BenchCommand())
            .execute(
                "peers",
                "--systems=" + kind,
                "--outstanding=8",
                "--keys=50",
                "--megabytes=2",
                "--runs=1",
                "--seconds=1",
                "--warm-up=0",
                "--heap=256m",
                // Five JVMs that only have to start.
                "--jvm-option=-XX:TieredStopAtLevel=1",
                "--jvm-option=-XX:+UseSerialGC",
                "--jvm-option=-Dringo.test.launcher=" + NodeSpec.SMALL.launcher().orElseThrow(),
                "--logs=" + Path.of("target", "peers-it", kind.name()));
    assertThat(exitCode).isZero();
  }

  @Test
  void theFloorsMessagesAndAllocationsAreCounted(@TempDir Path logs) throws Exception {
    String arguments =
        "peers --here=floor --count --objects=1000x2 --keys=2 --megabytes=20 --runs=1 --seconds=1 --warm-up=0 --jvm-option=-XX:TieredStopAtLevel=1";
    List<String> lines =
        new Processes()
            .run(
                BenchCommand.class.getName(),
                Stream.concat(Stream.of(arguments.split(" ")), Stream.of("--logs=" + logs))
                    .toList());

    String[] get = lines.get(lines.size() - 1).replace(",", "").split("\t", -1);
    assertThat(get).startsWith("costs", "get 1 MB 2", "floor");
    assertThat(Double.parseDouble(get[3])).as("messages").isGreaterThan(4);
    assertThat(Double.parseDouble(get[6])).as("allocated kB").isGreaterThan(1000);
  }
}
