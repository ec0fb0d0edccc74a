package dev.ringo.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.Domain;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateResult.Created;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult.Stored;
import dev.ringo.model.ValuesResult.Found;
import dev.ringo.node.failure.ExitCode;
import dev.ringo.testkit.harness.ApplicationMember;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stores that do not reach each other, while an application reaches all of them. */
@Tag("nightly")
final class PartialPartitionIT {

  private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(5);

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(6, TimeUnit.MINUTES);
  }

  @Test
  void onlyTheStoreThatIsIsolatedFromTheOthersIsLost() throws Exception {
    try (RingoCluster cluster = RingoCluster.start(3);
        ApplicationMember application = ApplicationMember.join(cluster.joining())) {
      assertThat(await(application.client().awaitNodes(AWAIT_TIMEOUT))).isTrue();
      Domain<String, String> archive =
          application
              .client()
              .domain("archive", Codec.utf8(), Codec.utf8())
              .withPuts(PutOptions.within(AWAIT_TIMEOUT))
              .withGets(GetOptions.within(AWAIT_TIMEOUT));
      int owner = cluster.indexOf(((Created) await(archive.create())).owner().id());
      assertThat(await(archive.put("k", "before"))).isInstanceOf(Stored.class);

      cluster.isolate(owner);
      assertThat(cluster.node(owner).awaitTermination(AWAIT_TIMEOUT)).isEqualTo(ExitCode.DOWNED);
      assertThat(await(archive.put("k", "after"))).isInstanceOf(Stored.class);
      assertThat(((Found<String>) await(archive.get("k"))).values())
          .containsExactly("before", "after");
      cluster.heal();
      cluster.restart(owner);
      cluster.awaitHealthy();
      assertThat(((Found<String>) await(archive.get("k"))).values())
          .containsExactly("before", "after");
    }
  }
}
