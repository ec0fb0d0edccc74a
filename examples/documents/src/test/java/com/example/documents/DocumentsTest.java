package com.example.documents;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.documents.DocumentController.Document;
import dev.ringo.testkit.RingoCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.test.web.client.TestRestTemplate;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.test.context.DynamicPropertyRegistrar;

/** Runs the service on a cluster of one node, which is in memory and in this JVM. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
class DocumentsTest {

  @TestConfiguration
  static class InTheTestsCluster {

    @Bean
    RingoCluster nodes() {
      return RingoCluster.start(1);
    }

    @Bean
    DynamicPropertyRegistrar seeds(RingoCluster nodes) {
      return properties -> properties.add("ringo.node", () -> String.join(",", nodes.seeds()));
    }
  }

  @Autowired TestRestTemplate http;

  @Test
  void aTextStaysAndItsSignaturesGrow() {
    http.put("/documents/lease", "Two rooms, 900 a month");
    http.put("/documents/lease", "Two rooms, 1900 a month");
    http.postForObject("/documents/lease/signatures", "Ann", Document.class);
    http.postForObject("/documents/lease/signatures", "Bob", Document.class);
    assertThat(http.getForObject("/documents/lease", Document.class))
        .isEqualTo(new Document("Two rooms, 900 a month", new Signatures(List.of("Ann", "Bob"))));
  }

  @Test
  void aDocumentThatDoesNotExistCannotBeSigned() {
    assertThat(
            http.postForEntity("/documents/none/signatures", "Ann", String.class).getStatusCode())
        .isEqualTo(HttpStatus.NOT_FOUND);
  }
}
