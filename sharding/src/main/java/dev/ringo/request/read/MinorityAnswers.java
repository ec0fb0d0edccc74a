package dev.ringo.request.read;

import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.GetOptions;
import dev.ringo.model.ScanResult;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Marks the answers of a node that cannot reach a majority, and so reads only its own replicas. */
public record MinorityAnswers(MetadataLog metadata) {
  private static final Failure INCOMPLETE =
      new Failure(
          Failure.Reason.INCOMPLETE,
          "other nodes may have more values: " + MetadataLog.NO_MAJORITY);

  public boolean isInMinority() {
    return metadata.isInMinority();
  }

  /** Runs a get. In a minority, marks the values that it finds, and fails if it finds none. */
  public CompletionStage<ValuesResult<Value>> values(
      Mode mode, GetOptions options, Supplier<CompletionStage<ValuesResult<Value>>> get) {
    boolean wasInMinority = isInMinority();
    return get.get()
        .thenApply(
            result -> {
              if (!wasInMinority && !isInMinority()) {
                return result;
              } else if (isMiss(result)) {
                return new ValuesResult.Failed<>(Failure.NO_MAJORITY);
              }
              // Being incomplete fails a stream at its end, which these options turn off.
              return explain(
                  marked(result, mode != Mode.ALL || !options.allowsStale()),
                  ValuesResult.Failed::new);
            });
  }

  /** Reads a page of a scan, and marks it in a minority. */
  public CompletionStage<ScanResult> entries(Supplier<CompletionStage<ScanResult>> scan) {
    boolean wasInMinority = isInMinority();
    return scan.get()
        .thenApply(
            result ->
                (wasInMinority || isInMinority()) && result instanceof ScanResult.Page page
                    ? new ScanResult.Page(page.entries(), page.later(), page.more(), true)
                    : result);
  }

  private static boolean isMiss(ValuesResult<Value> result) {
    return result instanceof ValuesResult.Found<Value> page
        ? page.values().isEmpty() && page.more().isEmpty()
        : ((FailedResult) result).failure().reason() == Failure.Reason.INCOMPLETE;
  }

  private static ValuesResult<Value> marked(ValuesResult<Value> result, boolean isIncomplete) {
    return result instanceof ValuesResult.Found<Value> page
        ? new ValuesResult.Found<>(
            page.values(),
            page.more()
                .map(more -> () -> more.next().thenApply(next -> marked(next, isIncomplete))),
            isIncomplete ? Optional.of(INCOMPLETE) : page.incomplete(),
            true)
        : result;
  }

  /** In a minority, replaces a failure that depends on other nodes or on a current image. */
  <T> T explain(T result, Function<Failure, T> failed) {
    if (!(result instanceof FailedResult outcome) || !isInMinority()) {
      return result;
    }
    return switch (outcome.failure().reason()) {
      case NO_SUCH_DOMAIN, OTHER_KIND, TIMEOUT, UNAVAILABLE -> failed.apply(Failure.NO_MAJORITY);
      default -> result;
    };
  }
}
