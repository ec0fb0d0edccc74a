package dev.ringo.replica.blob;

import static dev.ringo.replica.blob.BlobHost.DISK;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.Routers;
import dev.ringo.format.BlobRef;
import dev.ringo.format.coding.Slot;
import dev.ringo.job.Jobs;
import dev.ringo.replica.blob.BlobHost.BlockPushed;
import dev.ringo.replica.blob.BlobHost.BlockRead;
import dev.ringo.replica.blob.BlobHost.Command;
import dev.ringo.replica.blob.BlobHost.DiscardUpload;
import dev.ringo.replica.blob.BlobHost.ExpireUploads;
import dev.ringo.replica.blob.BlobHost.PushBlock;
import dev.ringo.replica.blob.BlobHost.ReadBlock;
import dev.ringo.rpc.DataTransport;
import dev.ringo.storage.blob.BlobFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that serves and stages blocks. Readers request each block, which provides backpressure.
 * It never blocks, so a block goes from its connection's thread straight to one for the disk.
 */
final class BlockServer extends AbstractBehavior<Command> {

  private static final Logger LOG = LoggerFactory.getLogger(BlockServer.class);
  private static final int READERS = 4;
  private static final int BACKGROUND_READERS = 2;

  /** A staged upload is deleted after one to two such intervals without a block. */
  private static final Duration UPLOAD_EXPIRY_INTERVAL = Duration.ofSeconds(15);

  private final DataTransport transport;
  private final BlobFiles files;
  private final ActorRef<Command> host;
  private final ActorRef<ReadBlock> readers;
  private final ActorRef<ReadBlock> backgroundReaders;
  private final Executor disk;
  private boolean isExpiryScheduled;

  BlockServer(
      ActorContext<Command> context,
      DataTransport transport,
      BlobFiles files,
      Behavior<Command> host) {
    super(context);
    this.transport = transport;
    this.files = files;
    this.host = context.spawn(host, "host", DISK);
    disk = context.getSystem().dispatchers().lookup(DISK);
    Behavior<ReadBlock> reader = BlobHost.resuming(Behaviors.receiveMessage(this::read));
    readers = context.spawn(Routers.pool(READERS, reader).withRouteeProps(DISK), "readers");
    backgroundReaders =
        context.spawn(
            Routers.pool(BACKGROUND_READERS, reader).withRouteeProps(Jobs.DISPATCHER),
            "background");
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(ReadBlock.class, this::onReadBlock)
        .onMessage(PushBlock.class, this::onPushBlock)
        .onMessage(DiscardUpload.class, this::onDiscardUpload)
        .onMessageEquals(ExpireUploads.INSTANCE, this::onExpireUploads)
        .onAnyMessage(this::forward)
        .build();
  }

  private Behavior<Command> forward(Command command) {
    host.tell(command);
    return this;
  }

  private Behavior<Command> onReadBlock(ReadBlock request) {
    (request.isBackground() ? backgroundReaders : readers).tell(request);
    return this;
  }

  private Behavior<ReadBlock> read(ReadBlock request) {
    BlockRead reply = new BlockRead(request.request(), new byte[0], false);
    try {
      BlobFiles.Block block = readPiece(request);
      reply = new BlockRead(request.request(), block.bytes(), block.partial(), block.slot());
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("{} of {} cannot be read: {}", request.name(), request.chunk(), e.toString());
    }
    transport.tellBulk(request.replyTo(), reply);
    return Behaviors.same();
  }

  /**
   * Reads the expected cell, or else the whole block, or else any cell. A complete whole blob comes
   * first, because it may have been {@linkplain BlobSupply supplied} for lack of other cells.
   */
  private BlobFiles.Block readPiece(ReadBlock request) throws IOException {
    if (request.slot().isPresent() && !files.hasWhole(request.chunk(), request.name())) {
      BlobFiles.Block expected = readCell(request, request.slot().get());
      if (expected.bytes().length > 0) {
        return expected;
      }
    }
    BlobFiles.Block whole =
        files.readBlock(
            request.chunk(), request.alsoIn(), request.name(), request.from(), request.length());
    List<Slot> slots =
        whole.bytes().length > 0 ? List.of() : files.slotsOf(request.chunk(), request.name());
    return slots.isEmpty() ? whole : readCell(request, slots.get(0));
  }

  private BlobFiles.Block readCell(ReadBlock request, Slot slot) throws IOException {
    int block = (int) (request.from() / BlobRef.BLOCK_BYTES);
    return files.readCell(request.chunk(), request.name(), slot, block, request.length());
  }

  private Behavior<Command> onPushBlock(PushBlock push) {
    files
        .staged()
        .write(push.upload(), push.block(), push.bytes(), disk)
        .thenRun(() -> transport.tell(push.replyTo(), new BlockPushed(push.block())));
    scheduleExpiry();
    return this;
  }

  private Behavior<Command> onDiscardUpload(DiscardUpload discard) {
    files.staged().discard(discard.upload(), disk);
    return this;
  }

  private Behavior<Command> onExpireUploads() {
    isExpiryScheduled = false;
    files.staged().discardIdle(disk);
    scheduleExpiry();
    return this;
  }

  private void scheduleExpiry() {
    if (!isExpiryScheduled && !files.staged().isEmpty()) {
      isExpiryScheduled = true;
      getContext()
          .scheduleOnce(UPLOAD_EXPIRY_INTERVAL, getContext().getSelf(), ExpireUploads.INSTANCE);
    }
  }
}
