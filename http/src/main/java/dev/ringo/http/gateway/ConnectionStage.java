package dev.ringo.http.gateway;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.stage.AsyncCallback;
import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.exchange.FlowStage;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.http.log.ConnectionLog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The stage that passes the requests of a connection to the handler. A request starts only when the
 * socket has taken the previous reply, so that no reply waits where no budget sees it.
 *
 * <pre>
 *   idle --request--> busy --reply--> idle
 *                     busy --reply of many pieces--> streaming --last piece--> idle
 *   idle --end--> closed
 *   busy --end--> last request --reply, "Connection: close"--> closed
 *   streaming --end--> last reply --last piece--> closed
 * </pre>
 */
final class ConnectionStage extends FlowStage<HttpRequest, HttpResponse> {

  /** The memory in bytes of the streams that read a body. */
  private static final int STREAMED_BODY_BYTES = 16 * 1024;

  private final Connections connections;
  private final Connections.Connection connection;
  private final Turns turns;
  private final ConnectionLog log;
  private final PortHandler handler;

  ConnectionStage(
      Connections connections,
      Connections.Connection connection,
      Turns turns,
      ConnectionLog log,
      PortHandler handler) {
    this.connections = connections;
    this.connection = connection;
    this.turns = turns;
    this.log = log;
    this.handler = handler;
  }

  @Override
  protected FlowLogic logic() {
    return new Logic();
  }

  private final class Logic extends FlowLogic implements PortHandler.Client {

    private final AsyncCallback<HttpResponse> replied = createAsyncCallback(this::onReply);
    private final Runnable streamed = inStage(this::onStreamed);
    private final Runnable written = inStage(this::startNext);

    /** Null unless a request waits for the previous reply. */
    private HttpRequest waiting;

    /** The reply to the last request. A copy continues after its reply has begun. */
    private CompletionStage<HttpResponse> reply =
        CompletableFuture.completedFuture(HttpResponse.create());

    private boolean busy;
    private boolean streaming;
    private volatile boolean last;

    @Override
    public void preStart() {
      connection.onDrain(inStage(this::finishIfEnded));
    }

    @Override
    public void postStop() {
      reply.thenCompose(AccessRecord::errorOf).thenRun(connection::endRequest);
    }

    @Override
    public boolean admit(String token) {
      return connection.admit(token);
    }

    @Override
    public void hold(int bytes) {
      connection.addToRequest(bytes);
    }

    @Override
    public boolean hasSmallerShare() {
      return connection.hasSmallerShare();
    }

    @Override
    public void closeAfterReply() {
      last = true;
    }

    @Override
    public void onPull() {
      tryPull(in);
    }

    @Override
    public void onPush() {
      waiting = grab(in);
      startNext();
    }

    private void startNext() {
      if (waiting == null || last || streaming || turns.awaitsClient(written)) {
        return;
      }
      RawHead head = turns.takeHead();
      HttpRequest request = waiting;
      waiting = null;
      int bodyBytes = request.entity().isStrict() ? (int) head.length() : STREAMED_BODY_BYTES;
      if (!connection.beginRequest(head.memory() + bodyBytes)) {
        // The socket is closed, so the reply only ends the stream.
        last = true;
        onReply(HttpResponse.create());
        return;
      }
      HttpRequest logged = log.onRequest(request);
      last = turns.fault().isPresent();
      CompletionStage<HttpResponse> next =
          last
              ? CompletableFuture.completedFuture(Replies.notStored(turns.fault().get().reply()))
              : handler.handle(head, logged, this);
      AccessRecord.of(logged).ifPresent(it -> next.thenAccept(it.reply::complete));
      reply = next;
      busy = !next.toCompletableFuture().isDone();
      if (busy) {
        next.whenComplete((response, never) -> replied.invoke(response));
      } else {
        onReply(next.toCompletableFuture().join());
      }
    }

    private void onReply(HttpResponse response) {
      busy = false;
      if (connections.areDraining()) {
        last = true;
      }
      turns.onOutput();
      Optional<StreamedReply> stream = response.getAttribute(StreamedReply.ATTRIBUTE);
      if (response.entity().isDefault()) {
        stream.ifPresent(it -> it.sendThrough(turns.directPieces));
      }
      push(out, Replies.sandboxed(last ? Replies.closing(response) : response));
      streaming = stream.isPresent();
      if (streaming) {
        stream.get().ended().runAfterBoth(AccessRecord.errorOf(response), streamed);
      } else {
        connection.endRequest();
        finishIfEnded();
      }
    }

    private void onStreamed() {
      streaming = false;
      connection.endRequest();
      startNext();
      finishIfEnded();
    }

    @Override
    public void onUpstreamFinish() {
      finishIfEnded();
    }

    /** After a reply with "Connection: close", Akka HTTP ends the connection itself. */
    private void finishIfEnded() {
      boolean isIdle = !busy && !streaming && waiting == null;
      if (isIdle && (isClosed(in) || (connections.areDraining() && !last))) {
        completeStage();
      }
    }
  }
}
