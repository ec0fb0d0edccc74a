package dev.ringo.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.spark.sql.connector.read.streaming.Offset;
import org.junit.jupiter.api.Test;

final class DomainStreamTest {

  @Test
  void aCheckpointAfterTheEndOfTheDomainIsRefused() {
    DomainStream stream =
        new DomainStream(
            new Gateways("d", "node", "", ""),
            new AllowedGaps(false, false),
            null,
            new Position(0, 1));
    Offset checkpoint = stream.deserializeOffset("\"3:17\"");
    assertThat(stream.planInputPartitions(checkpoint, checkpoint)).isEmpty();
    assertThatThrownBy(() -> stream.planInputPartitions(checkpoint, new Position(0, 5).offset()))
        .hasMessageContaining("d ends at 0:5, before the checkpoint at 3:17");
  }

  @Test
  void aCheckpointReachesTheGatewayWithItsTag() {
    DomainStream stream =
        new DomainStream(
            new Gateways("d", "node", "", ""),
            new AllowedGaps(false, false),
            null,
            new Position(0, 1));
    Offset checkpoint = stream.deserializeOffset("3:17:0000000a");
    assertThat(stream.planInputPartitions(checkpoint, stream.deserializeOffset("3:17:0000000b")))
        .singleElement()
        .asString()
        .contains("from=3:17:0000000a");
  }
}
