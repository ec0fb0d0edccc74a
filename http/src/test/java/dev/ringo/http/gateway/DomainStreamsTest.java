package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.client.Domain;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.ReadException;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult;
import dev.ringo.model.ValuesResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The streams of a domain handle, with a client whose answers the test sets. */
final class DomainStreamsTest {

  private static final Failure BUSY = new Failure(Reason.BUSY, "busy");

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = ActorTestKit.create();

  private final FakeRingo ringo = new FakeRingo();
  private final Domain<String, String> domain = ringo.domain("D", Codec.utf8(), Codec.utf8());

  @BeforeEach
  void fill() {
    domain.create(CreateOptions.within(Duration.ofSeconds(1))).toCompletableFuture().join();
    for (int i = 0; i < 7; i++) {
      domain.put(i % 2 == 0 ? "even" : "odd", "v" + i).toCompletableFuture().join();
    }
  }

  private <T> CompletableFuture<List<T>> read(Source<T, ?> source) {
    return source.runWith(Sink.seq(), kit.system()).toCompletableFuture();
  }

  private void awaitMoreThan(int count, AtomicInteger requests) {
    kit.createTestProbe().awaitAssert(() -> assertThat(requests.get()).isGreaterThan(count));
  }

  @Test
  void aStreamGoesThroughAllPages() throws Exception {
    assertThat(read(domain.values("even")).get(10, TimeUnit.SECONDS))
        .containsExactly("v0", "v2", "v4", "v6");
    assertThat(read(domain.entries().map(entry -> entry.value())).get(10, TimeUnit.SECONDS))
        .containsExactly("v0", "v1", "v2", "v3", "v4", "v5", "v6");
    assertThat(read(domain.keys()).get(10, TimeUnit.SECONDS)).containsExactly("even", "odd");
  }

  @Test
  void aBusyReplyIsRetried() throws Exception {
    ringo.getAnswer = Optional.of(FakeRingo.done(new ValuesResult.Failed<>(BUSY)));
    CompletableFuture<List<String>> values = read(domain.values("odd"));
    awaitMoreThan(2, ringo.gets);
    ringo.getAnswer = Optional.empty();
    assertThat(values.get(10, TimeUnit.SECONDS)).containsExactly("v1", "v3", "v5");
  }

  @Test
  void aStreamThatCannotContinueFails() {
    Failure gone = new Failure(Reason.UNAVAILABLE, "gone");
    ringo.entriesAnswersAfter = 2;
    ringo.entriesAnswer = Optional.of(FakeRingo.done(new ScanResult.ScanFailed(gone)));
    assertThatThrownBy(() -> read(domain.entries()).get(10, TimeUnit.SECONDS))
        .hasCauseInstanceOf(ReadException.class)
        .hasMessageContaining("gone");
  }

  @Test
  void aReaderWhoFollowsGetsWhatIsPutLater() throws Exception {
    CompletableFuture<List<String>> values =
        read(domain.follow(ScanCursor.START).map(entry -> entry.value()).take(8));
    awaitMoreThan(4, ringo.pages);
    domain.put("late", "v7").toCompletableFuture().join();
    assertThat(values.get(10, TimeUnit.SECONDS)).endsWith("v6", "v7").hasSize(8);
  }
}
