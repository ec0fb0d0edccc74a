package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.Charge;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult;
import dev.ringo.model.ScanResult.ScanFailed;
import dev.ringo.model.Value;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads that follow a domain: entries are sent as they come, until the reader ends. */
@Order(2)
@Tag("system")
final class FollowTest {

  private static final String TARGET = "/mon/data/D?follow";
  private static final String JSON = "Accept: application/x-ndjson";

  @AutoClose private RunningGateway gateway;

  @BeforeEach
  void start() {
    gateway = RunningGateway.with("ringo.http.heartbeat-interval = 100ms");
    gateway.post("/mon/data/D?create", "");
  }

  private void put(String key) {
    assertThat(gateway.post("/mon/data/D/" + key, "v").status()).isEqualTo(200);
  }

  /** Reads until a text has arrived. */
  private static String readUntil(Wire wire, String wanted) {
    StringBuilder read = new StringBuilder();
    while (read.indexOf(wanted) < 0) {
      byte[] chunk = wire.readChunk();
      assertThat(chunk).as("the reply continues after %s", read).isNotEmpty();
      read.append(new String(chunk, StandardCharsets.UTF_8));
    }
    return read.toString();
  }

  @Test
  void entriesThatComeLaterFollow() {
    put("first");
    try (Wire wire = gateway.connect()) {
      wire.head("GET", TARGET, JSON);
      assertThat(wire.readHead().status()).isEqualTo(200);
      assertThat(readUntil(wire, "\"0:2\"")).contains("\"key\":\"first\"");
      put("second");
      assertThat(readUntil(wire, "second")).doesNotContain("first").doesNotContain("end");
      put("third");
      assertThat(readUntil(wire, "third")).contains("\"next\":\"0:4\"");
    }
    gateway.awaitBudgetsReleased();
  }

  @Test
  void anIdleReaderTakesNoCapacityFromReplies() {
    put("first");
    ByteBudget watches = gateway.budgets.watches();
    try (Wire wire = gateway.connect()) {
      wire.head("GET", TARGET, JSON);
      wire.readHead();
      readUntil(wire, "first");
      gateway.eventually(() -> assertThat(gateway.budgets.replies().used()).isZero());
      assertThat(watches.used()).isEqualTo(Charge.IDLE_WATCH_BYTES);
      long others = watches.limit() - Charge.IDLE_WATCH_BYTES;
      watches.forceAcquire(others);
      assertThat(gateway.get(TARGET).status()).isEqualTo(503);
      watches.release(others);
    }
    gateway.awaitBudgetsReleased();
  }

  /** Makes every poll of the domain find a new entry of 100,000 bytes. */
  private void entriesKeepComing(boolean hasBacklog) {
    Scan later = Scan.of(new ScanCursor(0, 2));
    Value value = new Value(FakeRingo.ENTRY, new byte[100_000]);
    List<ScanResult.Entry> one = List.of(new ScanResult.Entry(new byte[1], value, later.from()));
    Optional<Scan> more = hasBacklog ? Optional.of(later) : Optional.empty();
    gateway.ringo.entriesAnswer =
        Optional.of(FakeRingo.done(new ScanResult.Page(one, later, more)));
  }

  @Test
  void aReaderWhoKeepsUpIsNotChargedForWhatWasSent() {
    entriesKeepComing(false);
    try (Wire wire = gateway.connect()) {
      wire.head("GET", TARGET, JSON);
      wire.readHead();
      readUntil(wire, "\n");
      gateway.eventually(() -> assertThat(gateway.budgets.replies().used()).isZero());
    }
  }

  @Test
  void aSlowReaderStaysCharged() {
    entriesKeepComing(true);
    try (Wire wire = gateway.connect()) {
      wire.head("GET", TARGET, JSON);
      wire.readHead();
      gateway.eventually(
          () -> {
            gateway.pagesOnceStable();
            assertThat(gateway.budgets.replies().used()).isGreaterThan(5_000_000);
          });
      wire.reset();
    }
    gateway.awaitBudgetsReleased();
  }

  /** If the budget has no capacity for new entries, the reply says where to continue. */
  @Test
  void exceedingTheBudgetTerminatesTheStream() {
    ByteBudget replies = gateway.budgets.replies();
    try (Wire wire = gateway.connect()) {
      wire.head("GET", TARGET, JSON);
      wire.readHead();
      readUntil(wire, "\n");
      replies.forceAcquire(replies.limit());
      assertThat(gateway.post("/mon/data/D/large", "x".repeat(100_000)).status()).isEqualTo(200);
      assertThat(readUntil(wire, "\"end\"")).contains("busy").contains("\"next\":\"0:1\"");
      replies.release(replies.limit());
    }
    gateway.awaitBudgetsReleased();
  }

  @Test
  void anIdleReaderGetsItsPosition() {
    put("first");
    try (Wire wire = gateway.connect()) {
      wire.head("GET", TARGET + "&from=0:2", JSON);
      wire.readHead();
      assertThat(readUntil(wire, "\n")).isEqualTo("{\"next\":\"0:2\"}\n");
      assertThat(readUntil(wire, "\n")).isEqualTo("{\"next\":\"0:2\"}\n");
    }
  }

  @Test
  void anIdleReaderGetsHeartbeatsAlsoWhileNothingAnswers() {
    gateway.ringo.entriesAnswersAfter = 1;
    gateway.ringo.entriesAnswer = Optional.of(new CompletableFuture<>());
    try (Wire wire = gateway.connect()) {
      wire.head("GET", TARGET, JSON);
      wire.readHead();
      assertThat(readUntil(wire, "\n")).isEqualTo("{\"next\":\"0:1\"}\n");
    }
    gateway.awaitBudgetsReleased();
  }

  /** A read since a time may have to skip the entries of thousands of chunks. */
  @Test
  void aBoundedReadGetsHeartbeatsToo() {
    for (String key : new String[] {"a", "b", "c", "d"}) {
      put(key);
    }
    gateway.ringo.entriesAnswersAfter = 1;
    gateway.ringo.entriesAnswer = Optional.of(new CompletableFuture<>());
    try (Wire wire = gateway.connect()) {
      wire.head("GET", "/mon/data/D", JSON);
      wire.readHead();
      assertThat(readUntil(wire, "{\"next\""))
          .contains("\"key\":\"c\"")
          .endsWith("{\"next\":\"0:4\"}\n");
    }
    gateway.awaitBudgetsReleased();
  }

  @Test
  void pollingStopsWhenTheReaderDisconnects() {
    try (Wire wire = gateway.connect()) {
      wire.head("GET", TARGET, JSON);
      wire.readHead();
      put("first");
      readUntil(wire, "first");
      wire.reset();
    }
    gateway.awaitBudgetsReleased();
    int pages = gateway.ringo.pages.get();
    gateway.pagesOnceStable();
    assertThat(gateway.ringo.pages.get()).isLessThanOrEqualTo(pages + 1);
  }

  @Test
  void aFailureTerminatesTheStream() {
    try (Wire wire = gateway.connect()) {
      wire.head("GET", TARGET, JSON);
      wire.readHead();
      put("first");
      readUntil(wire, "first");
      gateway.ringo.entriesAnswer =
          Optional.of(FakeRingo.done(new ScanFailed(new Failure(Reason.TIMEOUT, "too slow"))));
      assertThat(readUntil(wire, "end"))
          .endsWith(
              "{\"end\":false,\"code\":\"timeout\",\"message\":\"too slow\",\"next\":\"0:2\"}\n");
      assertThat(wire.readChunk()).isEmpty();
    }
  }

  @Test
  void aLimitTerminatesTheStream() {
    put("first");
    try (Wire wire = gateway.connect()) {
      wire.head("GET", TARGET + "&limit=2", JSON);
      wire.readHead();
      put("second");
      assertThat(readUntil(wire, "end"))
          .endsWith("{\"end\":true,\"entries\":2,\"next\":\"0:3\"}\n");
      assertThat(wire.readChunk()).isEmpty();
    }
  }

  @Test
  void gatewayShutdownTerminatesTheStream() {
    put("first");
    try (Wire wire = gateway.connect()) {
      wire.head("GET", TARGET, JSON);
      wire.readHead();
      readUntil(wire, "first");
      var end = gateway.end(Duration.ofSeconds(30));
      assertThat(readUntil(wire, "end"))
          .contains("\"end\":false,\"code\":\"unavailable\"")
          .endsWith("\"next\":\"0:2\"}\n");
      end.toCompletableFuture().join();
    }
  }
}
