package dev.ringo.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.node.server.LastMembers.Remembered;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LastMembersTest {

  private final AtomicLong now = new AtomicLong();
  private final Remembered remembered = new Remembered(Duration.ofNanos(10), now::get);

  @Test
  void theLastOfAClusterThatIsStoppedRemembersTheOthers() {
    remembered.add(List.of("a"));
    assertThat(remembered.update(List.of("a", "b", "c"))).isTrue();
    remembered.written = Optional.of(remembered.all());
    now.set(5);
    assertThat(remembered.update(List.of("c"))).isFalse();
    assertThat(remembered.all()).containsExactly("a", "b", "c");
  }

  @Test
  void theNodesToJoinTakeThePlaceOfADamagedFile(@TempDir Path directory) throws IOException {
    LastMembers last = LastMembers.in(directory);
    List<Endpoint> join = List.of(new Endpoint("h", 1));
    assertThat(last.read(join)).isEmpty();
    for (String damaged : List.of("", "null", "{}", "[\"h\"]", "[")) {
      Files.writeString(directory.resolve("members"), damaged);
      assertThat(last.read(join)).as(damaged).isEqualTo(join);
      assertThatThrownBy(() -> last.read(List.of()))
          .hasMessageContaining("name nodes of the cluster with --join HOST:PORT");
    }
    Files.writeString(directory.resolve("members"), "[\"h:2\"]");
    assertThat(last.read(join)).containsExactly(new Endpoint("h", 2));
  }

  @Test
  void aDamagedFileIsReplacedEvenByAnEmptyList() {
    assertThat(remembered.update(List.of())).isFalse();
    remembered.written = Optional.empty();
    assertThat(remembered.update(List.of())).isTrue();
  }

  @Test
  void aMemberGoneForLongIsForgotten() {
    remembered.update(List.of("a", "b"));
    now.set(11);
    assertThat(remembered.update(List.of("b"))).isTrue();
    assertThat(remembered.all()).containsExactly("b");
  }
}
