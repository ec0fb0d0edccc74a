package dev.ringo.client.internal;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The member through which a client sends its requests. It may be replaced. Thread-safe. */
public interface ClientMember {

  /** Returns the services of the current member, even if that is being replaced. */
  ClientServices services();

  /** Makes a request, after any replacement that is in progress. */
  default <T> CompletionStage<T> call(Function<ClientServices, CompletionStage<T>> request) {
    return request.apply(services());
  }

  /** Returns a source that uses the member which is current when it is materialized. */
  default <T> Source<T, NotUsed> source(Function<ClientServices, Source<T, NotUsed>> source) {
    return source.apply(services());
  }
}
