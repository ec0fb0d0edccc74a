package dev.ringo.node.cli.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.http.reply.MirrorReplies.Listed;
import dev.ringo.http.reply.ReplyJson;
import dev.ringo.node.CommandRun;
import dev.ringo.node.FakeGateway;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class MirrorCommandTest {

  @AutoClose private final FakeGateway empty = new FakeGateway();
  @AutoClose private final FakeGateway main = new FakeGateway();

  /** It keeps running, because a new source may get its first bucket later. */
  @Test
  void aMirrorThatFollowsWarnsIfTheSitesLookExchanged() throws Exception {
    Listed photos = new Listed("photos", "photos", "1", false, false, Optional.empty(), "0-0");
    String line = new String(ReplyJson.write(photos), UTF_8).strip();
    main.on("GET /mon/mirror", 200, line + "\n{\"end\":true,\"domains\":1}\n");
    CountDownLatch listings = new CountDownLatch(3);
    empty.on(
        "GET /mon/mirror",
        exchange -> {
          FakeGateway.answer(exchange, 200, "{\"end\":true,\"domains\":0}\n".getBytes(UTF_8));
          listings.countDown();
        });
    FutureTask<CommandRun> run =
        new FutureTask<>(() -> CommandRun.of("mirror", "--url", empty.url(), "--to", main.url()));
    Thread mirror = new Thread(run);
    mirror.start();
    try {
      assertThat(listings.await(60, TimeUnit.SECONDS)).isTrue();
    } finally {
      mirror.interrupt();
    }
    assertThat(run.get(60, TimeUnit.SECONDS).warnings())
        .containsOnlyOnce("--url must name the source, and --to the standby");
  }
}
