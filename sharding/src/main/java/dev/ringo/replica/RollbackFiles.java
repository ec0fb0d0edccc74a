package dev.ringo.replica;

import dev.ringo.format.file.CheckedFile;
import dev.ringo.membership.RollbackBlocks.Block;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the state of a {@link RollbackGuard} in a node's directory. Blocks; not thread-safe. */
final class RollbackFiles {

  private static final Logger LOG = LoggerFactory.getLogger(RollbackGuard.class);

  record State(boolean isDirectoryBlocked, List<Block> blocks) {
    static final State NONE = new State(false, List.of());
  }

  private final Path directory;
  private final Path file;

  /** Empty if the contents of the files are unknown. */
  private Optional<State> saved = Optional.empty();

  RollbackFiles(Path directory) {
    this.directory = directory;
    this.file = directory.resolve("rollback-blocked");
  }

  State load(NodeId self) {
    try {
      List<Block> blocks =
          (Files.exists(file) ? CheckedFile.read(file) : "")
              .lines()
              .map(line -> line.split(" ", 2))
              .map(fields -> new Block(NodeId.parse(fields[0]), fields[1]))
              .toList();
      saved = Optional.of(new State(NodeDirectory.blocksRollback(directory), blocks));
      return saved.get();
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
      LOG.warn("{} is unreadable and will be replaced: {}", file, e.toString());
      return new State(true, List.of(new Block(self, "a node has not checked its state yet")));
    }
  }

  /** Writes a state unless it is saved already. The next call retries after a failure. */
  void save(State state) {
    if (saved.equals(Optional.of(state))) {
      return;
    }
    saved = Optional.empty();
    try {
      NodeDirectory.setBlocksRollback(directory, state.isDirectoryBlocked());
      if (state.blocks().isEmpty()) {
        Files.deleteIfExists(file);
      } else {
        CheckedFile.replace(
            file,
            state.blocks().stream()
                .map(block -> block.node() + " " + block.reason())
                .collect(Collectors.joining("\n")));
      }
      saved = Optional.of(state);
    } catch (IOException e) {
      // Health reports disk errors, and the other nodes still refuse a join.
      LOG.debug("{} cannot be written: {}", file, e.toString());
    }
  }
}
