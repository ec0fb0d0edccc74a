package dev.ringo.http.gateway.data;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.client.internal.PageAndRest;
import dev.ringo.client.internal.PageAndRest.Ask;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A page of a reply, and a function that asks for the next page, if there is one. */
public record Page(
    Source<ByteString, NotUsed> pieces, Optional<Supplier<CompletionStage<Page>>> next) {

  public static Page last(Source<ByteString, NotUsed> pieces) {
    return new Page(pieces, Optional.empty());
  }

  Source<ByteString, NotUsed> andRest() {
    return next.map(rest -> pieces.concatLazy(from(rest))).orElse(pieces);
  }

  /** Returns the pieces of all pages. Asks for a page when the client has taken the one before. */
  public static Source<ByteString, NotUsed> from(Supplier<CompletionStage<Page>> first) {
    return PageAndRest.all(ask(first)).flatMapConcat(pieces -> pieces);
  }

  private static Ask<Source<ByteString, NotUsed>> ask(Supplier<CompletionStage<Page>> page) {
    return () ->
        page.get().thenApply(found -> new PageAndRest<>(found.pieces, found.next.map(Page::ask)));
  }
}
