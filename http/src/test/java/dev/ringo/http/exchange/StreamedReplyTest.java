package dev.ringo.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpResponse;
import akka.util.ByteString;
import org.junit.jupiter.api.Test;

final class StreamedReplyTest {

  private static HttpResponse reply(int length, ByteBudget budget) {
    return StreamedReply.inMemory(
        ContentTypes.APPLICATION_OCTET_STREAM,
        ByteString.fromArray(new byte[length]),
        length,
        budget);
  }

  @Test
  void onlyABodyOfSeveralPiecesRunsAStream() {
    ByteBudget budget = new ByteBudget(1 << 20);
    assertThat(reply(128 * 1024, budget).entity()).isInstanceOf(HttpEntity.Strict.class);
    assertThat(reply(128 * 1024 + 1, budget).entity()).isInstanceOf(HttpEntity.Default.class);
  }
}
