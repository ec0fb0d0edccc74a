package dev.ringo.http.exchange;

import akka.http.javadsl.model.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

@FunctionalInterface
public interface Operation {

  CompletionStage<HttpResponse> execute();

  /** Whether the operation reads the request's body. Other bodies are drained. */
  default boolean readsBody() {
    return false;
  }

  interface OnBody extends Operation {
    @Override
    default boolean readsBody() {
      return true;
    }
  }

  static Operation reply(HttpResponse reply) {
    return () -> CompletableFuture.completedFuture(reply);
  }
}
