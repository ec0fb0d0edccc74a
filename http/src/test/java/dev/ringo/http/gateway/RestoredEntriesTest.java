package dev.ringo.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.model.Failure;
import dev.ringo.model.PutResult;
import dev.ringo.ring.DomainName;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Puts of entries in the format in which a read of a domain returns them. */
final class RestoredEntriesTest {

  private static final DomainName D = DomainName.of("D");
  private static final EntryId ID = new EntryId(0x6B0294DE00000001L);
  private static final String BYTES = "Content-Type: application/octet-stream";

  @AutoClose private static final RunningGateway gateway = RunningGateway.with("");

  @BeforeEach
  void reset() {
    gateway.ringo.reset();
    gateway.post("/mon/data/D?create", "");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] entries(int flags, String... keys) {
    ByteArrayOutputStream entries = new ByteArrayOutputStream();
    for (String key : keys) {
      entries.writeBytes(Frame.encode(ID, flags, bytes(key), bytes("value of " + key)));
    }
    return entries.toByteArray();
  }

  private static Reply restore(byte[] body) {
    return gateway.on(wire -> wire.post("/mon/data/D?restore", body, BYTES));
  }

  @Test
  void entriesKeepTheirIdsAndMetadataIsSkipped() {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    body.writeBytes(entries(0, "a"));
    body.writeBytes(entries(Frame.SKIP, "position"));
    body.writeBytes(entries(0, "b"));
    assertThat(restore(body.toByteArray()).text())
        .isEqualTo("{\"end\":true,\"items\":2,\"stored\":2}\n");
    assertThat(gateway.ringo.stored(D, bytes("b"))).hasSize(1);
    assertThat(gateway.ringo.putOptions.id()).contains(ID);
    assertThat(gateway.ringo.putOptions.sequence()).isPresent();
    gateway.awaitBudgetsReleased();
  }

  @Test
  void aBlobIsPutByItselfWithItsId() {
    gateway.post("/mon/data/D/a?restore=" + ID, "value", BYTES);
    assertThat(gateway.ringo.putOptions.id()).contains(ID);
    assertThat(gateway.post("/mon/data/D/a?restore=x", "value", BYTES).status()).isEqualTo(400);
    gateway.post("/mon/data/D/a", "value", BYTES);
    assertThat(gateway.ringo.putOptions.id()).isEmpty();
  }

  @Test
  void nothingIsPutAfterAFailureSoThatTheOrderStays() {
    gateway.ringo.putAnswer =
        Optional.of(
            CompletableFuture.completedFuture(new PutResult.NotStored(Failure.busy("domain"))));
    assertThat(restore(entries(0, "a", "b", "c")).status()).isEqualTo(503);
    assertThat(gateway.ringo.puts).hasValue(1);
    gateway.awaitBudgetsReleased();
  }

  @Test
  void damagedAndIncompleteEntriesAreRefused() {
    byte[] damaged = entries(0, "a", "b");
    damaged[damaged.length - 10] ^= 1;
    assertThat(restore(damaged).status()).isEqualTo(400);
    assertThat(gateway.ringo.stored(D, bytes("a"))).hasSize(1);
    assertThat(restore(new byte[100]).status()).isEqualTo(400);
    assertThat(restore(entries(Frame.EXTERNAL, "a")).status()).isEqualTo(400);
  }
}
