package com.example.documents;

import static org.springframework.http.HttpStatus.NOT_FOUND;
import static org.springframework.http.HttpStatus.SERVICE_UNAVAILABLE;

import dev.ringo.client.Domain;
import dev.ringo.client.Table;
import dev.ringo.model.FailedResult;
import dev.ringo.model.ValueResult;
import dev.ringo.model.ValueResult.Found;
import java.util.concurrent.CompletionStage;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
@RequestMapping("/documents/{name}")
public class DocumentController {

  public record Document(String text, Signatures signed) {}

  private final Domain<String, String> texts;
  private final Table<String, Signatures> signatures;

  DocumentController(Domain<String, String> texts, Table<String, Signatures> signatures) {
    this.texts = texts;
    this.signatures = signatures;
  }

  /** Stores a text. If the document has one already, that one stays. */
  @PutMapping
  CompletionStage<Document> put(@PathVariable String name, @RequestBody String text) {
    return texts
        .put(name, text)
        .thenApply(DocumentController::check)
        .thenCompose(stored -> get(name));
  }

  /** Returns the first value of the key, which no later put replaces, and the current state. */
  @GetMapping
  CompletionStage<Document> get(@PathVariable String name) {
    return texts
        .getFirst(name)
        .thenCombine(
            signatures.getOrDefault(name, Signatures.NONE),
            (text, signed) -> new Document(found(text), found(signed)));
  }

  /** Adds a signature. Concurrent updates through any member are all kept. */
  @PostMapping("/signatures")
  CompletionStage<Document> sign(@PathVariable String name, @RequestBody String signer) {
    return get(name)
        .thenCompose(document -> signatures.update(name, Signatures.NONE, all -> all.with(signer)))
        .thenApply(DocumentController::check)
        .thenCompose(updated -> get(name));
  }

  private static <T> T found(ValueResult<T> result) {
    if (check(result) instanceof Found<T> found) {
      return found.value();
    }
    throw new ResponseStatusException(NOT_FOUND, "There is no such document.");
  }

  /** Every failure of Ringo is a result, not an exception: the caller gets its message. */
  private static <T> T check(T result) {
    if (result instanceof FailedResult failed) {
      throw new ResponseStatusException(SERVICE_UNAVAILABLE, failed.failure().message());
    }
    return result;
  }
}
