package dev.ringo.replica.blob;

import akka.actor.typed.ActorRef;
import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.replica.blob.BlobHost.BlockPushed;
import dev.ringo.replica.blob.BlobHost.PushBlock;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.DataTransport;
import dev.ringo.storage.blob.BlobFiles;
import dev.ringo.storage.blob.IncomingBlob;
import dev.ringo.storage.blob.SpooledBlob;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The blobs that a member without replicas puts. Nodes cannot pull from such a member, so it stages
 * all blocks on a node before that pulls. A temporary file lets it repeat this. Thread-safe.
 */
public final class ClientBlobs {
  private static final Logger LOG = LoggerFactory.getLogger(ClientBlobs.class);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

  private static final String PREFIX = "ringo-client";
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

  /** Blocks in flight per thread. All threads together stay within {@link BlobPusher#WINDOW}. */
  private static final int WINDOW = 4;

  private static final Executor SENDERS =
      Executors.newFixedThreadPool(
          BlobPusher.WINDOW / WINDOW, new DefaultThreadFactory("ringo-upload", true));

  private final DataTransport transport;
  private final BlobNodes nodes;
  private Optional<BlobFiles> files = Optional.empty();

  public ClientBlobs(DataTransport transport, BlobNodes nodes) {
    this.transport = transport;
    this.nodes = nodes;
  }

  /** Starts to spool a blob in the system's temporary directory. Blocks. */
  public synchronized IncomingBlob receive(EntryId id) throws IOException {
    // Systems clean their temporary directory.
    if (files.filter(it -> Files.isDirectory(it.incoming())).isEmpty()) {
      BlobFiles created = new BlobFiles(Files.createTempDirectory(PREFIX));
      created.clearIncoming();
      files = Optional.of(created);
      deleteAbandoned(created.incoming().getParent());
    }
    return files.get().receive(id);
  }

  /** Deletes the old files that this user's killed processes have left beside a directory. */
  private static void deleteAbandoned(Path own) {
    FileTime limit = FileTime.from(Instant.now().minus(ABANDONED_AFTER));
    try (DirectoryStream<Path> others = Files.newDirectoryStream(own.getParent(), PREFIX + "*")) {
      for (Path other : others) {
        Path incoming = new BlobFiles(other).incoming();
        if (Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))
            && Files.isDirectory(incoming)
            && newestTime(incoming).compareTo(limit) < 0) {
          delete(new BlobFiles(other));
        }
      }
    } catch (IOException e) {
      LOG.debug("could not delete abandoned files beside {}: {}", own, e.toString());
    }
  }

  private static FileTime newestTime(Path directory) throws IOException {
    FileTime newest = Files.getLastModifiedTime(directory);
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        newest = Collections.max(List.of(newest, Files.getLastModifiedTime(entry)));
      }
    }
    return newest;
  }

  private static void delete(BlobFiles spool) throws IOException {
    spool.clearIncoming();
    Files.delete(spool.incoming());
    Files.delete(spool.incoming().getParent());
  }

  /** Deletes the temporary directory. Blocks. */
  public synchronized void close() {
    try {
      if (files.isPresent()) {
        delete(files.get());
      }
    } catch (IOException e) {
      LOG.warn("could not delete the temporary files of large values: {}", e.toString());
    }
  }

  /** Returns the source of a blob until its put has ended. */
  public BlobSource upload(SpooledBlob blob, CompletionStage<?> put) {
    Upload upload = new Upload(blob);
    put.whenComplete((outcome, failure) -> upload.end());
    return upload;
  }

  private final class Upload implements BlobSource {
    private final SpooledBlob blob;
    private final Map<NodeId, CompletableFuture<?>> sent = new ConcurrentHashMap<>();
    private volatile boolean hasEnded;

    Upload(SpooledBlob blob) {
      this.blob = blob;
    }

    @Override
    public List<NodeId> holders() {
      return List.of();
    }

    @Override
    public CompletionStage<?> prepare(NodeId node) {
      return sent.computeIfAbsent(
          node,
          any ->
              CompletableFuture.runAsync(() -> nodes.hostOn(node).ifPresent(this::send), SENDERS));
    }

    @Override
    public void onMissing(NodeId node) {
      sent.computeIfPresent(node, (same, sending) -> sending.isDone() ? null : sending);
    }

    private void send(ActorRef<BlobHost.Command> host) {
      Queue<CompletableFuture<BlockPushed>> inFlight = new ArrayDeque<>();
      try (InputStream file = Files.newInputStream(blob.file())) {
        byte[] bytes = file.readNBytes(BlobRef.BLOCK_BYTES);
        for (int block = 0; bytes.length > 0 && !hasEnded; block++) {
          inFlight.add(push(host, block, bytes));
          if (inFlight.size() == WINDOW) {
            inFlight.remove().join();
          }
          bytes = file.readNBytes(BlobRef.BLOCK_BYTES);
        }
        inFlight.forEach(CompletableFuture::join);
      } catch (IOException | CompletionException | IllegalStateException e) {
        // The pull then gets the rest from another replica, or reports that it is missing.
        LOG.debug("{} was not sent to {}: {}", blob.value(), host, e.toString());
      }
    }

    private CompletableFuture<BlockPushed> push(
        ActorRef<BlobHost.Command> host, int block, byte[] bytes) {
      return transport
          .<BlobHost.Command, BlockPushed>askBulk(
              host, replyTo -> new PushBlock(blob.id(), block, replyTo, bytes), REPLY_TIMEOUT)
          .toCompletableFuture();
    }

    /** Discards after the last block, which would otherwise create the staged file again. */
    void end() {
      hasEnded = true;
      BlobHost.Command discard = new BlobHost.DiscardUpload(blob.id());
      sent.forEach(
          (node, sending) -> {
            var unused =
                sending.thenRun(
                    () -> nodes.hostOn(node).ifPresent(host -> transport.tell(host, discard)));
          });
    }
  }
}
