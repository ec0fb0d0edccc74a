package dev.ringo.testkit.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import dev.ringo.client.Domain;
import dev.ringo.client.RingoClient;
import dev.ringo.model.Codec;
import dev.ringo.model.PutOptions;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;

/** Puts each line of its input, and prints the result. It never closes its connection. */
public final class ConnectedProgram {

  private ConnectedProgram() {}

  public static void main(String[] seeds) {
    Domain<String, String> lines =
        RingoClient.connect(ConfigFactory.load(), seeds)
            .domain("lines", Codec.utf8(), Codec.utf8())
            .withPuts(PutOptions.within(Duration.ofMinutes(1)));
    lines.create().toCompletableFuture().join();
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .forEach(line -> System.out.println(lines.put(line, "v").toCompletableFuture().join()));
  }
}
