package dev.ringo.testkit.damage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.forms.Form;
import dev.ringo.testkit.harness.DiskFaults;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages each {@link FileKind} with each {@link Damage.Fault}, and prints how many reads fail. No
 * answer may be wrong, and no failure late. With three replicas, no read may fail. The method is
 * that of Ganesan et al., "Redundancy Does Not Imply Fault Tolerance" (FAST 2017).
 *
 * <p>{@code -Dringo.test.seed=N} picks other values and offsets. {@code
 * -Dringo.test.cells='INDEX:.*'} runs only some cells, each with the same damage as in a full run.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@Tag(Form.TAG)
final class DamageIT {

  private static final Form FORM = Form.byDefault(Form.PLAIN);
  private static final String CELLS = System.getProperty("ringo.test.cells", ".*");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path scratch;

  @Test
  @Tag("nightly")
  void badSectorsCostASingleNodeOnlyWhatTheyHeld() throws Exception {
    run(1, "(?!VOTES|TLS|TABLE).*:EIO|DATA:ZEROED_SECTOR");
  }

  @Test
  @Tag("nightly")
  void damageCostsASingleNodeOnlyWhatWasDamaged() throws Exception {
    run(1, CELLS);
  }

  @Test
  @Tag("nightly")
  void damageToOneOfThreeReplicasCostsNothing() throws Exception {
    run(3, CELLS);
  }

  /** Runs the nodes in one other JVM, since the faults need a preloaded library. */
  private void run(int replicas, String cells) throws Exception {
    Programs.assumeInstalled("cc");
    Path log = scratch.resolve("log");
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx2g",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=192m",
            "-XX:+UseSerialGC",
            "-XX:+ExitOnOutOfMemoryError",
            "-Djava.util.concurrent.ForkJoinPool.common.parallelism=2",
            "-Dlogback.configurationFile=ringo-logback.xml",
            "-cp",
            System.getProperty("java.class.path"),
            DamageMatrix.class.getName(),
            scratch.toString(),
            Integer.toString(replicas),
            System.getProperty("ringo.test.seed", "1"),
            cells,
            FORM.name());
    builder
        .environment()
        .putAll(new DiskFaults(scratch).injectInto(NodeSpec.DEFAULT).environment());
    Process matrix = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      int code = matrix.waitFor();
      Path report = scratch.resolve("report");
      assertThat(report).as("see %s", log).exists();
      System.out.println(Files.readString(report));
      assertThat(code).as("%s%nsee %s", Files.readString(report), log).isZero();
    } finally {
      matrix.destroyForcibly();
    }
  }
}
