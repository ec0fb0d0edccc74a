package dev.ringo.http.exchange;

import static dev.ringo.format.BlobRef.BLOCK_BYTES;

import akka.NotUsed;
import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.OutHandler;
import akka.stream.stage.TimerGraphStageLogic;
import akka.util.ByteString;
import dev.ringo.client.RingoClient;
import dev.ringo.model.Value;
import java.io.EOFException;
import java.time.Duration;
import java.util.Optional;

/**
 * Streams a range of a large value in small pieces. Its blocks are only a cache: the budget may
 * reclaim them while the client does not read, and they are fetched again when it continues.
 * Without memory for a block, the stream waits.
 */
public final class BlobDownload extends GraphStage<SourceShape<ByteString>> {

  /** How long a client may pause before its blocks can be reclaimed. */
  public static final Duration GRACE_PERIOD = Duration.ofMillis(50);

  /** Four that {@link RingoClient#stream} reads ahead, one in the queue, and one being sent. */
  private static final int MAX_BLOCKS_HELD = 6;

  private final Outlet<ByteString> out = Outlet.create("out");
  private final SourceShape<ByteString> shape = SourceShape.of(out);
  private final RingoClient client;
  private final ByteBudget budget;
  private final FailedDownloads failed;
  private final Value value;
  private final ByteRange range;
  private final boolean isBuffered;

  private BlobDownload(GatewayContext context, Value value, ByteRange range, boolean isBuffered) {
    this.isBuffered = isBuffered;
    this.client = context.client();
    this.budget = context.budgets().blocks();
    this.failed = context.failedDownloads();
    this.value = value;
    this.range = range;
  }

  /** Streams a value as a part of a reply, whose stages each buffer a piece. */
  public static Source<ByteString, NotUsed> of(GatewayContext context, Value value) {
    return new BlobDownload(context, value, new ByteRange(0, value.length()), true).source();
  }

  /** Streams a range of a value as a whole body. Fails as {@link RingoClient#stream} does. */
  public static Source<ByteString, NotUsed> of(
      GatewayContext context, Value value, ByteRange range) {
    return new BlobDownload(context, value, range, false).source();
  }

  private Source<ByteString, NotUsed> source() {
    return range.isEmpty() ? Source.empty() : Source.fromGraph(this);
  }

  @Override
  public SourceShape<ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  /** A stream of the blocks up to an offset, with the charge for them. */
  private record Read(
      SinkQueueWithCancel<ByteString> blocks, long end, Charge charge, Charge.Stall stall) {}

  private final class Logic extends TimerGraphStageLogic implements OutHandler {

    private final AsyncCallback<Runnable> inStage = createAsyncCallback(Runnable::run);
    private long offset = range.from();

    /** The number of blocks in the next read. After a stall, it doubles from 1. */
    private long span = Integer.MAX_VALUE;

    /** Null between two reads. */
    private Read read;

    private ByteString unsent = ByteString.emptyByteString();

    Logic() {
      super(shape);
      setHandler(out, this);
    }

    @Override
    public void onPull() {
      if (read == null && (isTimerActive(GRACE_PERIOD) || !tryOpen())) {
        return;
      }
      read.stall().end();
      if (unsent.isEmpty()) {
        fetch(read.charge());
      } else {
        send();
      }
    }

    @Override
    public void onTimer(Object key) {
      if (isAvailable(out)) {
        onPull();
      }
    }

    private boolean tryOpen() {
      // Reading ahead leaves half of the budget to downloads that need a single block.
      if (span > 1 && !budget.makeRoom(budget.limit() / 2)) {
        span = 1;
      }
      long first = offset / BLOCK_BYTES;
      long end = Math.min(range.to(), (first + span) * BLOCK_BYTES);
      long blocks = Math.min(MAX_BLOCKS_HELD, (end - 1) / BLOCK_BYTES - first + 1);
      Charge charge = Charge.to(budget);
      if (!charge.hold(blocks * BLOCK_BYTES)) {
        span = 1;
        scheduleOnce(GRACE_PERIOD, GRACE_PERIOD);
        return false;
      }
      long from = offset;
      SinkQueueWithCancel<ByteString> queue =
          Source.lazySource(() -> client.stream(value, from, end))
              .runWith(
                  Sink.<ByteString>queue().addAttributes(Attributes.inputBuffer(1, 1)),
                  subFusingMaterializer());
      read =
          new Read(
              queue, end, charge, charge.reclaimable(() -> ifCurrent(charge, this::onReclaimed)));
      return true;
    }

    /** Runs an action in this stage, unless the read with this charge has been closed by then. */
    private void ifCurrent(Charge charge, Runnable action) {
      inStage.invoke(
          () -> {
            if (read != null && read.charge() == charge) {
              action.run();
            }
          });
    }

    private void fetch(Charge charge) {
      read.blocks()
          .pull()
          .whenCompleteAsync(
              (block, failure) -> ifCurrent(charge, () -> onBlock(block, failure)), Runnable::run);
    }

    private void onBlock(Optional<ByteString> block, Throwable failure) {
      if (failure != null) {
        failed.record(value, offset);
        failStage(failure);
      } else if (block.isEmpty()) {
        failStage(new EOFException("the value ends at byte " + offset));
      } else {
        unsent = block.get();
        onPull();
      }
    }

    private void send() {
      ByteString piece = unsent.take(isBuffered ? StreamedReply.PIECE : StreamedReply.BODY_PIECE);
      unsent = unsent.drop(piece.size());
      offset += piece.size();
      // A slice that waits downstream would keep its whole block in memory.
      push(out, isBuffered ? piece.compact() : piece);
      if (offset == range.to()) {
        completeStage();
      } else if (offset < read.end()) {
        read.stall().begin();
      } else {
        if (budget.used() + BLOCK_BYTES > budget.limit()) {
          // Gives the waiting downloads a turn.
          scheduleOnce(GRACE_PERIOD, GRACE_PERIOD);
        }
        span *= 2;
        close();
      }
    }

    private void onReclaimed() {
      span = 1;
      close();
      if (isAvailable(out)) {
        onPull();
      }
    }

    private void close() {
      if (read != null) {
        read.stall().end();
        read.charge().close();
        read.blocks().cancel();
        read = null;
        unsent = ByteString.emptyByteString();
      }
    }

    @Override
    public void postStop() {
      close();
    }
  }
}
