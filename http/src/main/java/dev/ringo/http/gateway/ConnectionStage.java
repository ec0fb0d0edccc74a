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

    /** Null unless a request is being handled. */
    private CompletionStage<HttpResponse> busy;

    private boolean streaming;
    private volatile boolean last;

    @Override
    public void preStart() {
      connection.onDrain(inStage(this::finishIfEnded));
    }

    @Override
    public void postStop() {
      if (busy == null) {
        connection.endRequest();
      } else {
        busy.thenRun(connection::endRequest);
      }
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
      HttpRequest request = log.onRequest(waiting);
      waiting = null;
      int bodyBytes = request.entity().isStrict() ? (int) head.length() : STREAMED_BODY_BYTES;
      boolean isOpen = connection.beginRequest(head.memory() + bodyBytes);
      CompletionStage<HttpResponse> reply;
      if (isOpen && turns.fault().isEmpty()) {
        reply = handler.handle(head, request, this);
      } else {
        last = true;
        reply = CompletableFuture.completedFuture(refusal());
      }
      AccessRecord.of(request).ifPresent(it -> reply.thenAccept(it.reply::complete));
      CompletableFuture<HttpResponse> now = reply.toCompletableFuture();
      if (now.isDone()) {
        onReply(now.join());
      } else {
        busy = reply;
        reply.whenComplete((response, never) -> replied.invoke(response));
      }
    }

    private HttpResponse refusal() {
      return turns
          .fault()
          .map(fault -> Replies.notStored(fault.reply()))
          .orElseGet(() -> Replies.tooManyConnections(connections.limits().admitted()));
    }

    private void onReply(HttpResponse response) {
      busy = null;
      if (connections.areDraining()) {
        last = true;
      }
      turns.onOutput();
      push(out, Replies.sandboxed(last ? Replies.closing(response) : response));
      Optional<StreamedReply> stream = response.getAttribute(StreamedReply.ATTRIBUTE);
      streaming = stream.isPresent();
      if (streaming) {
        stream.get().ended().thenRun(streamed);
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
      boolean isIdle = busy == null && !streaming && waiting == null;
      if (isIdle && (isClosed(in) || (connections.areDraining() && !last))) {
        completeStage();
      }
    }
  }
}
