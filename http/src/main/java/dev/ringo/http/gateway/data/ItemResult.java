package dev.ringo.http.gateway.data;

import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Replies;
import dev.ringo.model.PutResult;
import dev.ringo.model.WriteResult;
import java.util.List;
import java.util.Optional;

/** The line of a batch's reply for one item, and the error if the item is not stored. */
record ItemResult(List<Object> line, Optional<Refusal> refusal) {

  static final ItemResult SKIPPED =
      error(
          ErrorCode.SKIPPED,
          "This item is not stored, because an earlier one has failed. Send it again after that one.");

  static ItemResult of(PutResult result) {
    if (result instanceof PutResult.Stored stored) {
      return new ItemResult(Replies.stored(stored), Optional.empty());
    } else if (result instanceof PutResult.NotStored not) {
      return error(Failures.code(not.failure()), not.failure().message());
    }
    return error(ErrorCode.TIMEOUT, ((PutResult.Unknown) result).message());
  }

  /** Converts the result of a write. A key that keeps its value does not end the batch. */
  static ItemResult ofTable(WriteResult result) {
    if (result instanceof WriteResult.Written written) {
      return new ItemResult(List.of("ok", written.version()), Optional.empty());
    } else if (result instanceof WriteResult.Conflict kept) {
      return new ItemResult(List.of("exists", kept.version()), Optional.empty());
    } else if (result instanceof WriteResult.NotWritten not) {
      return error(Failures.codeOfTable(not.failure()), not.failure().message());
    }
    return error(ErrorCode.TIMEOUT, ((WriteResult.UnknownWrite) result).message());
  }

  static ItemResult error(ErrorCode code, String message) {
    return refused(new Refusal(code, message));
  }

  static ItemResult refused(Refusal reason) {
    return new ItemResult(
        List.of("error", reason.code().code(), reason.message()), Optional.of(reason));
  }

  boolean isStored() {
    return refusal.isEmpty();
  }
}
