package dev.ringo.client.internal;

import static dev.ringo.client.internal.LocalCluster.AWAIT_TIMEOUT;
import static dev.ringo.client.internal.LocalCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.RingoClient;
import dev.ringo.embedded.Services;
import dev.ringo.entity.PutBatch;
import dev.ringo.entity.PutReply;
import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.ValueDigest;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An entry whose value is lost, so that no replica can take it, does not block the others forever.
 */
@Tag("nightly")
final class StalledOwnerTest {

  @Test
  void putsContinueWithoutAnEntryWhoseBlobIsLost() throws Exception {
    Map<String, Object> settings = Map.of("ringo.replication.stall-timeout", "1 s");
    try (LocalCluster cluster = LocalCluster.start(3, 0, settings)) {
      RingoClient client = cluster.client(0);
      DomainName domain = DomainName.of("d");
      Duration patience = Duration.ofSeconds(30);
      await(client.create(domain, CreateOptions.within(AWAIT_TIMEOUT)));
      ValueDigest digest = new ValueDigest();
      digest.add(ByteBuffer.wrap(new byte[10]));
      EntryId id = EntryId.at(System.currentTimeMillis() / 1000);
      BlobRef nowhere = digest.describe(id);
      byte[] note = nowhere.metadataFrame();
      byte[] frame = nowhere.frame(id, new byte[] {1});
      byte[] entry = Arrays.copyOf(note, note.length + frame.length);
      System.arraycopy(frame, 0, entry, note.length, frame.length);
      Services.of(cluster.system(0))
          .owners()
          .tell(
              new PutBatch(
                  1,
                  ChunkId.of(0, domain),
                  false,
                  Origin.WRITER,
                  entry,
                  cluster.system(0).<PutReply>deadLetters()));
      PutResult put =
          await(client.put(domain, new byte[] {1}, new byte[] {2}, PutOptions.within(patience)));
      assertThat(put).isInstanceOf(PutResult.Stored.class);
      ValuesResult.Found<Value> found =
          (ValuesResult.Found<Value>)
              await(client.get(domain, new byte[] {1}, GetOptions.within(AWAIT_TIMEOUT)));
      assertThat(found.values()).hasSize(1);
    }
  }
}
