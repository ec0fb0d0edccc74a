package dev.ringo.journal;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.persistence.AtomicWrite;
import akka.persistence.JournalProtocol.WriteMessageSuccess;
import akka.persistence.JournalProtocol.WriteMessages;
import akka.persistence.Persistence;
import akka.persistence.PersistentEnvelope;
import akka.persistence.PersistentRepr;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;

final class FileJournalTest {

  @Test
  void writesContinueWhileReplaysAndSnapshotsTakeAllTheirThreads() {
    ActorSystem system = ActorSystem.create("journal", TckConfig.inNewDirectory());
    CompletableFuture<Void> end = new CompletableFuture<>();
    try {
      String threads = "ringo.journal.dispatcher.thread-pool-executor.fixed-pool-size";
      for (int i = 0; i < system.settings().config().getInt(threads); i++) {
        FileExecutor.of(system).executor().execute(end::join);
      }
      TestKit probe = new TestKit(system);
      PersistentRepr event =
          PersistentRepr.apply("x", 1, WrittenEvents.ID, "", false, ActorRef.noSender(), "writer");
      List<PersistentEnvelope> writes = List.of(AtomicWrite.apply(event));
      Persistence.get(system)
          .journalFor("", ConfigFactory.empty())
          .tell(
              new WriteMessages(CollectionConverters.asScala(writes).toList(), probe.getRef(), 1),
              probe.getRef());
      probe.fishForMessage(Duration.ofMinutes(1), "a write", WriteMessageSuccess.class::isInstance);
    } finally {
      end.complete(null);
      TestKit.shutdownActorSystem(system);
    }
  }
}
