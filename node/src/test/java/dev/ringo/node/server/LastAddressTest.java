package dev.ringo.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class LastAddressTest {

  private static final NodeAddress LAST = new NodeAddress("10.0.0.1", 1, 2);

  @TempDir private Path directory;

  private NodeAddress next(String... options) {
    AddressOptions given = new AddressOptions();
    new CommandLine(given).parseArgs(options);
    return given.address(() -> LastAddress.in(directory).read());
  }

  @Test
  void onlyAnIntactFileWithAnotherAddressShowsAMove() throws IOException {
    LastAddress file = LastAddress.in(directory);
    Endpoint original = new Endpoint("10.0.0.1", 1);
    Endpoint clone = new Endpoint("10.0.0.2", 1);
    file.write(LAST);
    assertThat(file.otherThan(original)).isEmpty();
    assertThat(file.otherThan(clone)).contains(original);
    Files.writeString(file.file(), Files.readString(file.file()).replace("10.", "11."));
    assertThat(file.otherThan(clone)).contains(original);
    Files.writeString(file.file(), "");
    Files.delete(directory.resolve("address.copy"));
    assertThat(file.otherThan(clone)).isEmpty();
  }

  @Test
  void aNodeKeepsItsAddressUntilItIsToldAnother() {
    assertThat(next()).isEqualTo(NodeAddress.DEFAULT);
    LastAddress.in(directory).write(LAST);
    assertThat(next()).isEqualTo(LAST);
    assertThat(next("--host", "::1", "--http-port", "0")).isEqualTo(new NodeAddress("::1", 1, 0));
  }

  @Test
  void theNodesOfAHostContinueFromTheLowestPort() throws IOException {
    Path other = Files.createDirectory(directory.resolve("other"));
    Path unused = Files.createDirectory(directory.resolve("unused"));
    LastAddress.in(directory).write(LAST.plus(1));
    LastAddress.in(other).write(LAST);
    assertThat(LastAddress.firstOf(List.of(unused, directory, other))).isEqualTo(Optional.of(LAST));
    assertThat(LastAddress.firstOf(List.of(unused))).isEmpty();
  }

  @Test
  void aDamagedFileStopsOnlyAStartThatNeedsIt() throws IOException {
    Files.createFile(directory.resolve("address"));
    assertThatThrownBy(this::next)
        .hasMessageContaining("address is damaged: start the node with --host");
    assertThat(next("--host=h", "--port=1", "--http-port=2")).isEqualTo(new NodeAddress("h", 1, 2));
  }
}
