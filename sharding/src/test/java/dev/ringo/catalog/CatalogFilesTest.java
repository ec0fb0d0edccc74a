package dev.ringo.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.ddata.DurableStore.DurableDataEnvelope;
import akka.cluster.ddata.DurableStore.Store;
import akka.cluster.ddata.DurableStore.StoreReply;
import akka.cluster.ddata.GSet;
import com.typesafe.config.ConfigFactory;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.format.file.CheckedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;

final class CatalogFilesTest {

  private static final FileTime LONG_AGO = FileTime.fromMillis(0);

  @AutoClose("shutdownTestKit")
  private final ActorTestKit testKit =
      ActorTestKit.create(LocalCluster.config(ConfigFactory.empty()));

  @TempDir private Path root;

  private ActorRef filesIn(Path directory) {
    return ((ExtendedActorSystem) Adapter.toClassic(testKit.system()))
        .systemActorOf(CatalogFiles.props(directory), "files");
  }

  private boolean isStored(ActorRef files, String name) {
    TestProbe<Boolean> probe = testKit.createTestProbe();
    StoreReply reply = new StoreReply(true, false, Adapter.toClassic(probe.ref()));
    DurableDataEnvelope data = new DurableDataEnvelope(GSet.<String>create().add(name));
    files.tell(new Store("key", data, Option.apply(reply)), ActorRef.noSender());
    return probe.receiveMessage(LocalCluster.AWAIT_TIMEOUT);
  }

  @Test
  void aFileIsWrittenOnlyIfItChanges() throws IOException {
    ActorRef files = filesIn(root);
    Path file = root.resolve("deleted");
    assertThat(isStored(files, "first")).isTrue();
    Files.setLastModifiedTime(file, LONG_AGO);
    assertThat(isStored(files, "first")).isTrue();
    assertThat(Files.getLastModifiedTime(file)).isEqualTo(LONG_AGO);
    assertThat(isStored(files, "second")).isTrue();
    assertThat(CheckedFile.read(file)).contains("second");
  }

  @Test
  void aWriteThatFailedIsRetried() throws IOException {
    Path directory = root.resolve("missing");
    ActorRef files = filesIn(directory);
    assertThat(isStored(files, "first")).isFalse();
    assertThat(isStored(files, "first")).isFalse();
    Files.createDirectory(directory);
    assertThat(isStored(files, "first")).isTrue();
    assertThat(CheckedFile.read(directory.resolve("deleted"))).contains("first");
  }
}
