package dev.ringo.replica;

import dev.ringo.storage.blob.PartFile;
import dev.ringo.storage.blob.ValueFiles;
import akka.actor.typed.ActorSystem;
import dev.ringo.format.ExternalValue;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.replica.ValueHost.Outcome;
import dev.ringo.replica.ValueHost.Pull;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pull of one value from other nodes to a file, a few blocks at a time. If the node has the
 * value in another place, the file is linked instead.
 */
final class ValuePull {

  private static final Logger LOG = LoggerFactory.getLogger(ValuePull.class);

  /** Number of blocks that are requested at the same time, and the time for a node's answer. */
  private static final int WINDOW = 4;

  private static final Duration ANSWER = Duration.ofSeconds(8);

  /**
   * Time that other nodes have for a block after the wait for the first, before the pull gives up.
   */
  private static final Duration FOR_OTHERS = Duration.ofSeconds(12);

  private record Block(int number, Duration timeout, CompletableFuture<byte[]> bytes) {}

  private final ValueFiles files;
  private final Pull pull;
  private final ExternalValue value;
  private final ValueBlocks blocks;
  private final Path file;

  ValuePull(ActorSystem<?> system, ValueFiles files, ValueNodes nodes, Pull pull) {
    this.files = files;
    this.pull = pull;
    value = pull.value();
    file = files.fileOf(pull.chunk(), value.name());
    blocks = new ValueBlocks(system, nodes, ANSWER, pull, (node, wrong) -> isDamaged(wrong));
  }

  /** Whether a wrong block is from a copy of this chunk. Other copies may still lack the value. */
  private boolean isDamaged(ValueHost.BlockRead wrong) {
    return wrong.bytes().length > 0
        && !wrong.partial()
        && !pull.forPut()
        && pull.alsoIn().isEmpty();
  }

  void startWith(List<NodeId> nodes) {
    blocks.startWith(nodes);
  }

  /**
   * Gets the value. If no node gives some of the blocks, the others stay for the next pull. Blocks
   * its thread.
   */
  Outcome run() {
    try {
      if (!isReceived() && pull.alsoIn().stream().noneMatch(this::isLinkedFrom)) {
        get();
      }
      return Outcome.WHOLE;
    } catch (IOException | RuntimeException e) {
      LOG.warn("{} of {} could not be pulled: {}", value, pull.chunk(), e.toString());
      return e instanceof IOException ? Outcome.NO_ROOM : Outcome.NOT_FOUND;
    }
  }

  /** Whether this node received the value from a client. If so, links to that file. */
  private boolean isReceived() throws IOException {
    Path received = files.incoming(value.name());
    try (FileChannel channel = FileChannel.open(received, StandardOpenOption.WRITE)) {
      if (channel.size() != value.length()) {
        return false;
      }
      channel.force(true);
      PartFile.makeDirectoryOf(file);
      return files.link(file, received);
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Whether the node's copy of another chunk has the value, intact. If so, links to that file. */
  private boolean isLinkedFrom(ChunkId other) {
    try {
      if (!files.holds(other, value) || !files.isIntact(other, value)) {
        return false;
      }
      PartFile.makeDirectoryOf(file);
      return files.link(file, files.fileOf(other, value.name()));
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("{} of {} is not linked: {}", value, other, e.toString());
      return false;
    }
  }

  private void get() throws IOException {
    try (PartFile part = files.openPart(pull.chunk(), value)) {
      try {
        files.checkRoomFor(part.missingBytes());
        write(part);
        files.name(file, part::finish);
      } catch (IOException e) {
        part.drop();
        throw e;
      }
    }
  }

  private void write(PartFile part) throws IOException {
    Iterator<Integer> missing = part.missing().iterator();
    Deque<Block> asked = new ArrayDeque<>();
    while (missing.hasNext() || !asked.isEmpty()) {
      while (missing.hasNext() && asked.size() < WINDOW) {
        int number = missing.next();
        Duration timeout = blocks.waitForNode().plus(FOR_OTHERS);
        asked.add(new Block(number, timeout, blocks.get(number).toCompletableFuture()));
      }
      Block next = asked.remove();
      byte[] bytes =
          next.bytes().orTimeout(next.timeout().toMillis(), TimeUnit.MILLISECONDS).join();
      // Other values may have taken the room meanwhile.
      files.checkRoomFor(bytes.length);
      part.write(next.number(), bytes);
    }
  }
}
