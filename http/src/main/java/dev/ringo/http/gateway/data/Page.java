package dev.ringo.http.gateway.data;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.request.Paged;
import dev.ringo.request.Paged.PageRequest;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A page of a reply, and a function that asks for the next page, if there is one. */
public record Page(
    Source<ByteString, NotUsed> pieces, Optional<Supplier<CompletionStage<Page>>> next) {

  public static Page last(Source<ByteString, NotUsed> pieces) {
    return new Page(pieces, Optional.empty());
  }

  Source<ByteString, NotUsed> withFollowingPages() {
    return next.map(rest -> pieces.concatLazy(from(rest))).orElse(pieces);
  }

  /**
   * Returns the pieces of all pages. Requests a page once the client has consumed the previous one.
   */
  public static Source<ByteString, NotUsed> from(Supplier<CompletionStage<Page>> first) {
    return Paged.all(request(first)).flatMapConcat(pieces -> pieces);
  }

  private static PageRequest<Source<ByteString, NotUsed>> request(
      Supplier<CompletionStage<Page>> page) {
    return () ->
        page.get().thenApply(found -> new Paged<>(found.pieces, found.next.map(Page::request)));
  }
}
