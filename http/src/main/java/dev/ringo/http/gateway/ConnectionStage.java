package dev.ringo.http.gateway;

import akka.Done;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.stage.AsyncCallback;
import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.exchange.FlowStage;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.StreamedReply;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The stage that passes the requests of a connection to the handler, one after the other. A
 * connection beyond the limit is closed after an error for its first request, or after a while
 * without a request. Only {@link Route#ALIVE} is still served, or else Kubernetes would restart a
 * node merely for having many clients.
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

  private static final Duration REFUSED_TIMEOUT = Duration.ofSeconds(5);

  private final int limit;
  private final Connections connections;
  private final Function<HttpRequest, CompletionStage<HttpResponse>> handler;

  ConnectionStage(
      int limit,
      Connections connections,
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    this.limit = limit;
    this.connections = connections;
    this.handler = handler;
  }

  @Override
  protected FlowLogic logic() {
    return new Logic();
  }

  private final class Logic extends FlowLogic implements Connections.Drainable {

    private final AsyncCallback<HttpResponse> replied = createAsyncCallback(this::onReply);
    private final AsyncCallback<StreamedReply> streamed = createAsyncCallback(this::onStreamed);
    private final AsyncCallback<Done> ended = createAsyncCallback(done -> onDrain());
    private boolean refused;
    private boolean busy;
    private boolean last;
    private StreamedReply streaming;

    @Override
    public void preStart() {
      refused = connections.add(this) > limit;
      if (refused) {
        scheduleOnce("refused", REFUSED_TIMEOUT);
      }
    }

    @Override
    public void postStop() {
      connections.remove(this);
    }

    @Override
    public void onTimer(Object key) {
      completeStage();
    }

    @Override
    public void drain() {
      ended.invoke(Done.getInstance());
    }

    private void onDrain() {
      last = true;
      // A busy connection ends after its reply, which gets the header "Connection: close".
      if (!busy && streaming == null) {
        completeStage();
      }
    }

    private void onStreamed(StreamedReply stream) {
      if (stream == streaming) {
        streaming = null;
        if (last) {
          completeStage();
        }
      }
    }

    @Override
    public void onPush() {
      HttpRequest request = grab(in);
      streaming = null;
      if (refused) {
        boolean isProbe = request.getUri().path().equals(Route.ALIVE.path());
        HttpResponse only =
            isProbe ? Replies.closing(Replies.ALIVE) : Replies.tooManyConnections(limit);
        AccessRecord.of(request).ifPresent(it -> it.reply.complete(only));
        push(out, only);
        return;
      }
      CompletionStage<HttpResponse> reply = handler.apply(request);
      AccessRecord.of(request).ifPresent(it -> reply.thenAccept(it.reply::complete));
      CompletableFuture<HttpResponse> now = reply.toCompletableFuture();
      if (now.isDone()) {
        send(now.join());
      } else {
        busy = true;
        reply.whenComplete((response, never) -> replied.invoke(response));
      }
    }

    private void onReply(HttpResponse response) {
      busy = false;
      send(last || connections.areDraining() ? Replies.closing(response) : response);
      if (isClosed(in)) {
        completeStage();
      }
    }

    private void send(HttpResponse response) {
      push(out, Replies.sandboxed(response));
      Optional<StreamedReply> values = response.getAttribute(StreamedReply.ATTRIBUTE);
      if (values.isPresent() && !last) {
        streaming = values.get();
        streaming.ended().whenComplete((done, never) -> streamed.invoke(values.get()));
      }
    }

    @Override
    public void onUpstreamFinish() {
      if (!busy) {
        completeStage();
      }
    }
  }
}
