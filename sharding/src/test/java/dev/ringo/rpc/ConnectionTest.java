package dev.ringo.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import dev.ringo.rpc.Connection.Route;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConnectionTest {
  private static final Address LOW = new Address("akka", "ringo", "a", 1);
  private static final Address HIGH = new Address("akka", "ringo", "b", 1);

  private final Connection ofLow = new Connection(LOW, new Route(HIGH, false));
  private final Connection ofHigh = new Connection(HIGH, new Route(LOW, false));
  private final EmbeddedChannel byLow = new EmbeddedChannel();
  private final EmbeddedChannel byHigh = new EmbeddedChannel();

  private static void assertSendsOn(Connection connection, EmbeddedChannel channel) {
    connection.send(new Frames.Outgoing('a', new byte[1], List.of(new byte[1])));
    connection.send(new Frames.Outgoing('b', new byte[1], List.of(new byte[1])));
    channel.runPendingTasks();
    assertThat(channel.outboundMessages()).as("one write for both frames").hasSize(1);
    channel.releaseOutbound();
  }

  @Test
  void membersThatConnectSimultaneouslyChooseTheSameChannel() {
    long now = System.nanoTime();
    ofLow.opened(byLow);
    ofLow.accepted(byHigh, now);
    ofHigh.opened(byHigh);
    ofHigh.accepted(byLow, now);
    assertSendsOn(ofLow, byLow);
    assertSendsOn(ofHigh, byLow);

    byLow.finishAndReleaseAll();
    assertSendsOn(ofLow, byHigh);
    assertSendsOn(ofHigh, byHigh);
  }

  @Test
  void aMemberThatConnectsLaterHasLostTheEarlierChannels() {
    EmbeddedChannel earlier = new EmbeddedChannel();
    ofLow.accepted(earlier, System.nanoTime());
    ofLow.opened(byLow);

    ofLow.accepted(byHigh, System.nanoTime() + Duration.ofMinutes(1).toNanos());

    assertSendsOn(ofLow, byHigh);
    assertThat(earlier.isOpen()).isFalse();
    assertThat(byLow.isOpen()).isFalse();
  }
}
